package io.balsa.raft.internal.runtime.request;

import io.balsa.raft.CommandValidator;
import io.balsa.raft.ProposalRefusedException;
import io.balsa.raft.ProposalRefusedException.Reason;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.internal.runtime.agent.ByteBudget;
import io.balsa.raft.internal.runtime.agent.Clock;
import io.balsa.raft.internal.runtime.agent.NodeParts;
import io.balsa.raft.internal.runtime.agent.Oversize;
import io.balsa.raft.internal.runtime.machine.Application;
import io.balsa.raft.internal.shared.adapter.HeapShortageException;
import io.balsa.raft.internal.shared.call.Call;
import io.balsa.raft.internal.shared.session.SessionRequest;
import io.balsa.raft.internal.shared.support.ContextLoader;
import io.balsa.raft.storage.EntryKind;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.IntSupplier;

/** Checks the size and validity of local and forwarded proposals before they are queued. Thread-safe. */
public final class CommandCheck {

    /** Validating a command of this size takes less memory than the stack of the thread that does it. */
    private static final int MAX_UNRESERVED_BYTES = 16 << 10;

    /** A chain of causes can be a cycle. */
    private static final int MAX_CAUSES = 32;

    private final int maxCommandBytes;
    private final int oversizedBytes;
    private final NodeParts parts;
    private final List<CommandValidator> validators;
    private final Application application;
    private final HeapFailures heapFailures;
    private final IntSupplier libraryLevel;

    /** @param libraryLevel the level at which a new command would be applied, so that validators decode it as {@code apply} will */
    public CommandCheck(NodeParts parts, Application application, Clock clock, IntSupplier libraryLevel) {
        this.libraryLevel = libraryLevel;
        heapFailures = new HeapFailures(clock);
        maxCommandBytes = parts.config().maxCommandBytes();
        oversizedBytes = Oversize.threshold(parts.config());
        this.parts = parts;
        this.application = application;
        List<CommandValidator> all = new ArrayList<>(parts.options().validators());
        application.as(CommandValidator.class).ifPresent(all::add);
        validators = List.copyOf(all);
    }

    /**
     * Why the proposal must not be appended; empty if it may be. Also notes in the proposal which application level it needs.
     *
     * @throws IllegalArgumentException if the payload is a malformed session request
     */
    public Optional<ProposalRefusedException> refusalOf(Proposal proposal) {
        if (validators.isEmpty()) {
            return refusalOf(proposal.kind(), proposal.command());
        }
        Call.takeRequired();
        ClassLoader outerLoader = parts.loader().enter();
        try {
            return refusalOf(proposal.kind(), proposal.command());
        } finally {
            ContextLoader.leave(outerLoader);
            proposal.needLevel(Call.takeRequired());
        }
    }

    private Optional<ProposalRefusedException> refusalOf(EntryKind kind, byte[] payload) {
        if (kind != EntryKind.SESSION) {
            return check(payload, 0);
        }
        return SessionRequest.decode(ByteBuffer.wrap(payload)) instanceof SessionRequest.Command
                ? check(payload, SessionRequest.COMMAND_AT)
                : Optional.empty();
    }

    /** Whether validating this command may take seconds, as decoding a large typed one does. */
    public boolean isSlowToValidate(byte[] payload) {
        return payload.length > Oversize.ORDINARY_BYTES && isOversized(payload) && !validators.isEmpty();
    }

    /**
     * Whether this proposal must hold its bytes while it is validated. Decoding takes many times a command's size, and any number of
     * threads can propose. One above the limit is refused for good, however full the budget is.
     */
    public boolean needsReservation(Proposal proposal) {
        int size = proposal.command().length - (proposal.kind() == EntryKind.SESSION ? SessionRequest.COMMAND_AT : 0);
        return size <= maxCommandBytes
                && (isOversized(proposal.command()) || (size > MAX_UNRESERVED_BYTES && !validators.isEmpty()));
    }

    public boolean isOversized(byte[] payload) {
        return payload.length > oversizedBytes;
    }

    /** Why an oversized entry must not be appended now: it would stop the replication to a member. Empty for any other entry. */
    public Optional<ProposalRefusedException> refusalByMembers(byte[] payload, Membership membership) {
        if (!isOversized(payload)) {
            return Optional.empty();
        }
        return membership.members().keySet().stream()
                .flatMap(member -> Oversize.whyTooLargeFor(parts.transport(), member, payload.length).stream())
                .findFirst()
                .map(problem -> new ProposalRefusedException(Reason.TOO_LARGE, problem));
    }

    /**
     * Reserves a proposal's bytes for its validation. The application's {@code isRenewal} may decode the command without the validator's
     * checks, so it is called only if a renewal would get bytes that this proposal does not.
     */
    public boolean reserveUnvalidated(Proposal proposal, ByteBudget pendingBytes) {
        return pendingBytes.tryReserve(proposal.sizeBytes())
                || (!isOversized(proposal.command()) && reserve(proposal, pendingBytes));
    }

    /** Marks a proposal if it is a renewal, and reserves its bytes. Returns false if they do not fit. */
    public boolean reserve(Proposal proposal, ByteBudget pendingBytes) {
        if (!isRenewal(proposal)) {
            return pendingBytes.tryReserve(proposal.sizeBytes());
        }
        proposal.queueAs(Proposal.Queueing.RENEWAL);
        return pendingBytes.tryOverdraw(proposal.sizeBytes());
    }

    public boolean isRenewal(Proposal proposal) {
        if (proposal.kind() == EntryKind.SESSION && SessionRequest.isOpen(proposal.command())) {
            return true; // a renewal may need the session, and opening one costs the state machine nothing
        }
        int offset = proposal.kind() == EntryKind.SESSION ? SessionRequest.COMMAND_AT : 0;
        int size = proposal.command().length - offset; // negative for the session requests that are not commands
        ClassLoader outerLoader = parts.loader().enter();
        try {
            return application.mayHaveRenewals()
                    && size >= 0
                    && application.isRenewal(ByteBuffer.wrap(proposal.command())
                            .slice(offset, size)
                            .asReadOnlyBuffer());
        } catch (Throwable _) { // no command may stop the leader
            return false;
        } finally {
            ContextLoader.leave(outerLoader);
        }
    }

    private Optional<ProposalRefusedException> check(byte[] payload, int offset) {
        int size = payload.length - offset;
        if (size > maxCommandBytes) {
            return Optional.of(new ProposalRefusedException(
                    Reason.TOO_LARGE,
                    "a command of " + size + " bytes, but at most " + maxCommandBytes
                            + " are allowed by maxCommandBytes"));
        }
        for (CommandValidator validator : validators) {
            try {
                Application.validate(
                        validator,
                        ByteBuffer.wrap(payload).slice(offset, size).asReadOnlyBuffer(),
                        libraryLevel.getAsInt());
            } catch (Throwable e) { // such as a parser's stack overflow: no command may stop the leader
                return Optional.of(refusalFor(e, ByteBuffer.wrap(payload, offset, size)));
            }
        }
        return Optional.empty();
    }

    /** A lack of heap says nothing about the command's validity. Parsers and reflection wrap it in exceptions of their own. */
    private ProposalRefusedException refusalFor(Throwable failure, ByteBuffer command) {
        Throwable cause = failure;
        for (int depth = 0; cause != null && depth < MAX_CAUSES; depth++) {
            if (cause instanceof HeapShortageException shortage) {
                return new ProposalRefusedException(shortage.reason(), String.valueOf(shortage.getMessage()), failure);
            }
            if (cause instanceof OutOfMemoryError) {
                return heapFailures.refusalOf(command, failure);
            }
            cause = cause.getCause();
        }
        String detail = Objects.requireNonNullElseGet(failure.getMessage(), failure::toString);
        return new ProposalRefusedException(Reason.INVALID, "invalid command: " + detail, failure);
    }
}
