package io.balsa.raft.remote.admin;

import io.balsa.raft.ChangeRefusedException;
import io.balsa.raft.Levels;
import io.balsa.raft.MembershipAdmin;
import io.balsa.raft.NotLeaderException;
import io.balsa.raft.RaftHealth;
import io.balsa.raft.RaftNode;
import io.balsa.raft.RaftStatus;
import io.balsa.raft.cluster.ChangeRefusal;
import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.MembershipChange;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.internal.shared.access.NodeAccess;
import io.balsa.raft.internal.shared.version.LibraryFeature;
import io.balsa.raft.remote.admin.json.AdminJson;
import io.balsa.raft.remote.admin.json.ClusterIdentity;
import io.balsa.raft.remote.admin.json.QueryParameters;
import io.balsa.raft.remote.admin.json.Refusals;
import io.balsa.raft.remote.admin.json.Reply;
import io.balsa.raft.remote.http.HttpProblem;
import io.balsa.raft.remote.http.Request;
import io.balsa.raft.remote.http.Response;
import io.balsa.raft.storage.SnapshotInfo;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Runs one authorized admin request on its node, blocking the request's thread. */
record AdminCall(RaftNode node, AddressBook addresses, Downloads downloads, Digests digests, Request request) {

    private static final Duration READ_INDEX_TIMEOUT = Duration.ofSeconds(20);
    private static final Duration ACTIVATION_TIMEOUT = Duration.ofHours(1); // for a migration and its trial
    private static final int ALTER_ATTEMPTS = 3;
    private static final long NO_INDEX = -1; // where no membership stands, so a change on that condition is refused

    Response run(AdminRoute route) throws IOException {
        ClusterIdentity.check(request.exchange(), node, request.group());
        OptionalLong ifIndex = request.parameter(AdminRoute.IF_INDEX).stream()
                .mapToLong(text -> QueryParameters.number(AdminRoute.IF_INDEX, text))
                .findFirst();
        try {
            boolean reads = request.exchange().method().equals("GET");
            return switch (route.kind()) {
                case MEMBERS ->
                    reads ? Reply.json(200, AdminJson.members(node, addresses::clientAddress)) : add(ifIndex);
                case SNAPSHOT -> reads ? latestSnapshot() : takeSnapshot();
                case FEATURES -> reads ? features() : activate();
                case ACCEPT -> acceptDivergence();
                case SKIP -> skip();
                case EXPORT -> export();
                case LOG -> new LogCall(node, request).run();
                case DIGEST -> digests.serve(node, request);
                case PAUSE, RESUME -> pauseOrResume(route.kind());
                case TRANSFER -> transfer();
                case MEMBER, PROMOTE, DEMOTE, ADDRESS, PRIORITY -> changeMember(route, ifIndex);
            };
        } catch (IllegalArgumentException e) {
            throw new HttpProblem(400, String.valueOf(e.getMessage()));
        }
    }

    private String peerAddress(String text) {
        return ServerUrls.peerAddress(text, node.status().membership());
    }

    private Response add(OptionalLong ifIndex) throws IOException {
        AdminJson.NewMember added = AdminJson.readNewMember(request.body());
        Member member = Member.of(added.id(), peerAddress(added.address()));
        MembershipChange change = MembershipChange.begin();
        if (added.replaces().isPresent()) {
            NodeId old = NodeId.of(added.replaces().getAsLong());
            RaftStatus status = node.status();
            Optional<Response> refusal = advice().filter(_ -> added.voter() && status.isLeader() && ifIndex.isEmpty())
                    .flatMap(advice -> advice.refuseReplacement(status.membership(), old, NodeId.of(added.id())));
            if (refusal.isPresent()) {
                return refusal.get();
            }
            change = change.remove(old);
            // A repeated request finds the priority that the first one gave to the learner, so both ask for the same.
            int own = status.membership().priorityOf(member.id());
            member = member.withPriority(own == 0 ? status.membership().priorityOf(old) : own);
        }
        change = added.voter() ? change.addVoter(member) : change.addLearner(member);
        return change(conditional(change, ifIndex));
    }

    private Response changeMember(AdminRoute route, OptionalLong ifIndex) throws IOException {
        NodeId id = NodeId.of(route.id());
        byte[] body = request.body();
        MembershipChange begin = MembershipChange.begin();
        return switch (route.kind()) {
            case ADDRESS -> {
                String address = peerAddress(AdminJson.readAddress(body));
                yield change(() -> alter(id, ifIndex, member -> member.withAddress(address), ALTER_ATTEMPTS));
            }
            case PRIORITY -> {
                int priority = AdminJson.readPriority(body);
                yield change(() -> alter(id, ifIndex, member -> member.withPriority(priority), ALTER_ATTEMPTS));
            }
            default -> {
                AdminJson.readNothing(body);
                yield change(conditional(
                        switch (route.kind()) {
                            case PROMOTE -> begin.promote(id);
                            case DEMOTE -> begin.demote(id);
                            default -> begin.remove(id);
                        },
                        ifIndex));
            }
        };
    }

    private static MembershipChange conditional(MembershipChange change, OptionalLong ifIndex) {
        return ifIndex.isPresent() ? change.onlyIfAt(ifIndex.getAsLong()) : change;
    }

    /**
     * The member's other fields must stay as they are, so the change is conditional on the membership that they were read from. If
     * the caller has set no condition, it is tried again when another change gets in between.
     */
    private CompletableFuture<Membership> alter(
            NodeId id, OptionalLong ifIndex, UnaryOperator<Member> alteration, int attempts) {
        RaftStatus status = node.status();
        Member present = status.membership().member(id).orElseGet(() -> new Member(id, "unknown"));
        long seen = status.membershipIndex();
        MembershipChange change = MembershipChange.begin()
                .alter(alteration.apply(present))
                .onlyIfAt(ifIndex.orElse(seen) == seen ? seen : NO_INDEX);
        return node.membership().ensure(change).exceptionallyCompose(failure -> {
            boolean overtaken = failure instanceof ChangeRefusedException refused
                    && refused.reason() == ChangeRefusal.MEMBERSHIP_HAS_CHANGED;
            return overtaken && ifIndex.isEmpty() && attempts > 1
                    ? alter(id, ifIndex, alteration, attempts - 1)
                    : CompletableFuture.failedFuture(failure);
        });
    }

    private Response change(MembershipChange change) throws IOException {
        return change(() -> node.membership().ensure(change));
    }

    private Response change(Supplier<CompletableFuture<Membership>> change) throws IOException {
        Membership before = node.status().membership();
        boolean bootstrapIncomplete = node.health().has(RaftHealth.Kind.BOOTSTRAP_INCOMPLETE);
        return await(change.get(), after -> changed(before, after, bootstrapIncomplete));
    }

    private Response changed(Membership before, Membership after, boolean bootstrapIncomplete) {
        Map<String, @Nullable Object> json = AdminJson.changed(after, node.status());
        json.put("changed", !after.equals(before));
        Optional<PolicyAdvice> advice = advice();
        List<String> warnings = new ArrayList<>();
        advice.ifPresent(policy -> warnings.addAll(policy.warnings(before, after)));
        for (NodeId id : before.members().keySet()) {
            if (bootstrapIncomplete && !after.contains(id)) {
                warnings.add("the bootstrap was incomplete, so delete any data of node " + id.value()
                        + ": that server could otherwise elect a voter that has lost its disk");
            }
        }
        if (!before.members().keySet().containsAll(after.members().keySet())) { // a new member has to dial the others
            node.health().problems().stream()
                    .filter(problem -> problem.kind() == RaftHealth.Kind.ADDRESS)
                    .forEach(problem -> warnings.add(problem.sentence()));
        }
        if (advice.isPresent() || !warnings.isEmpty()) {
            json.put("warnings", warnings);
        }
        return Reply.json(200, json);
    }

    private Optional<PolicyAdvice> advice() {
        return node.membership()
                .policy()
                .map(policy -> new PolicyAdvice(policy, node.health().has(RaftHealth.Kind.POLICY_PAUSED)));
    }

    private Response pauseOrResume(AdminRoute.Kind kind) throws IOException {
        AdminJson.readNothing(request.body());
        MembershipAdmin admin = node.membership();
        if (admin.policy().isEmpty()) {
            return Refusals.notSelfManaged(node.identity().node());
        }
        boolean pause = kind == AdminRoute.Kind.PAUSE;
        return await(pause ? admin.pausePolicy() : admin.resumePolicy(), _ -> Reply.json(200, Map.of("paused", pause)));
    }

    private Response transfer() throws IOException {
        OptionalLong target = AdminJson.readTarget(request.body());
        CompletableFuture<NodeId> future =
                target.isPresent() ? node.transferLeadership(target.getAsLong()) : node.transferLeadership();
        return await(future, leader -> Reply.json(200, Map.of("leaderId", leader.value())));
    }

    /** A replica outside the group has the levels and members of the time when it left, or none. */
    private Response features() throws IOException {
        if (node.health().has(RaftHealth.Kind.NO_MEMBER)) {
            return redirect(
                    toMember().orElseGet(() -> Response.error(503, "this server is not a member, so ask one that is")));
        }
        return await(node.features().status(), status -> Reply.json(200, AdminJson.features(status)));
    }

    private Response activate() throws IOException {
        AdminJson.Activation wanted = AdminJson.readActivation(request.body());
        CompletableFuture<Levels> future = node.features()
                .status()
                .thenCompose(status -> node.features()
                        .activate(new Levels(
                                wanted.library(),
                                wanted.application().orElse(status.active().application()))));
        return Outcomes.await(
                future,
                ACTIVATION_TIMEOUT,
                active -> Reply.json(200, Map.of("active", AdminJson.levels(active))),
                this::failed);
    }

    private Response acceptDivergence() throws IOException {
        AdminJson.readNothing(request.body());
        return await(node.features().acceptDivergence(), _ -> Reply.json(200, Map.of("accepted", true)));
    }

    private Response skip() throws IOException {
        AdminJson.Skip wanted = AdminJson.readSkip(request.body());
        if (node.levels()
                .filter(levels -> !LibraryFeature.VERDICTS.isActiveAt(levels.library()))
                .isPresent()) {
            return Refusals.noVerdicts();
        }
        return Outcomes.await(
                NodeAccess.of(node).skip(wanted.index(), wanted.isForced()),
                outcome -> switch (outcome) {
                    case FAILED -> Reply.json(200, Map.of("failedIndex", wanted.index()));
                    case SUCCEEDED -> Refusals.hasSucceeded(wanted.index());
                    case NOT_AWAITED -> Refusals.notAwaited(wanted.index());
                },
                cause -> failed(
                        cause instanceof NotLeaderException
                                ? new NotLeaderException(node.status().leader())
                                : cause));
    }

    private Response latestSnapshot() {
        Optional<SnapshotInfo> latest = node.snapshots().latest();
        return latest.map(info -> Reply.json(200, AdminJson.snapshot(info)))
                .orElseGet(() -> Response.error(404, "there is no snapshot on this server yet"));
    }

    private Response takeSnapshot() throws IOException {
        AdminJson.readNothing(request.body());
        return await(node.snapshots().trigger(), info -> Reply.json(200, AdminJson.snapshot(info)));
    }

    /** Exports every write that was acknowledged before the request, unless it asks for {@code consistency=local}. */
    private Response export() throws IOException {
        if (node.identity().witness()) {
            return download(0, node.snapshots()::export); // the node's refusal, which no consistency would change
        }
        return switch (request.parameter(AdminRoute.CONSISTENCY).orElse("linearizable")) {
            case "local" -> {
                RaftStatus status = node.status();
                boolean hasOnlyLog =
                        status.lastIndex() > 0 && node.snapshots().latest().isEmpty();
                yield hasOnlyLog && status.leader().isEmpty()
                        ? Refusals.onlyInLog(status.lastIndex())
                        : download(status.lastIndex(), node.snapshots()::export);
            }
            case "linearizable", "lease" -> {
                long index = readIndex();
                yield download(index, file -> node.snapshots().backup(index, file));
            }
            default -> throw new HttpProblem(400, "consistency must be linearizable, lease or local");
        };
    }

    private long readIndex() {
        CompletableFuture<Long> future = node.readIndex();
        try {
            return future.get(READ_INDEX_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException e) {
            throw new HttpProblem(
                    503,
                    "this server cannot confirm that it has every acknowledged write ("
                            + (e.getCause() == null ? "timed out" : e.getCause().getMessage())
                            + "); to accept a stale backup, use ?consistency=local or --local");
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new HttpProblem(503, "this server is stopping");
        } finally {
            future.cancel(false);
        }
    }

    /** A header names the entries up to {@code wantedIndex} that the snapshot lacks. */
    private Response download(long wantedIndex, Function<Path, CompletableFuture<SnapshotInfo>> export)
            throws IOException {
        Downloads.Download download = downloads.next();
        boolean sending = false;
        try {
            Response response = await(export.apply(download.file()), info -> {
                Response file = Response.stream("application/octet-stream", Files.size(download.file()), download)
                        .with("Content-Disposition", "attachment; filename=\"snapshot-" + info.index() + "\"");
                return info.index() < wantedIndex
                        ? file.with("Balsa-Missing-Entries", (info.index() + 1) + "-" + wantedIndex)
                        : file;
            });
            sending = response.status() == 200;
            return response;
        } finally {
            if (!sending) {
                download.close();
            }
        }
    }

    private <T> Response await(CompletableFuture<T> future, Outcomes.Success<T> success) throws IOException {
        return Outcomes.await(future, success, this::failed);
    }

    private Response failed(@Nullable Throwable cause) {
        if (cause instanceof ChangeRefusedException refused) {
            return Refusals.reply(refused);
        }
        if (cause instanceof NotLeaderException notLeader) {
            boolean isLost = notLeader.leader().isEmpty() && node.health().has(RaftHealth.Kind.NO_MEMBER);
            Optional<Response> toMember = isLost ? toMember() : Optional.empty();
            return redirect(
                    toMember.orElseGet(() -> addresses.toLeader(node.identity().node(), notLeader, target())));
        }
        return Outcomes.failed(cause);
    }

    /** Behind a load balancer, only a new connection gets the caller another node. */
    private Response redirect(Response response) {
        return ClusterIdentity.mark(response, node).with("Connection", "close");
    }

    private String target() {
        String query = request.exchange().rawQuery();
        return request.path() + (query.isEmpty() ? "" : "?" + query);
    }

    /** A node outside the group may never learn the leader, but the members do. A random one is chosen, because any may be down. */
    private Optional<Response> toMember() {
        List<String> members = node.status().membership().voters().stream()
                .filter(id -> !id.equals(node.identity().node()))
                .flatMap(id -> addresses.clientAddress(id).stream())
                .toList();
        if (members.isEmpty()) {
            return Optional.empty();
        }
        String member = members.get(ThreadLocalRandom.current().nextInt(members.size()));
        return Optional.of(Response.error(307, "this server is not a member").with("Location", member + target()));
    }
}
