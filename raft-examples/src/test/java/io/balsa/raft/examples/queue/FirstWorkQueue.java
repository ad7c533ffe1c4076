package io.balsa.raft.examples.queue;

import io.balsa.raft.examples.queue.Jobs.Job;
import io.balsa.raft.examples.queue.Jobs.Reply;
import io.balsa.raft.examples.queue.Jobs.Rows;
import io.balsa.raft.examples.queue.Jobs.Slot;
import io.balsa.raft.examples.queue.Jobs.Table;
import io.balsa.raft.jackson.JacksonCodec;
import io.balsa.raft.typed.Codec;
import io.balsa.raft.typed.Protocol;
import io.balsa.raft.typed.StateTable;
import io.balsa.raft.typed.TimedTypedStateMachine;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/** The first release of {@link WorkQueue}. It has its own commands, so that it cannot even decode {@code Cancel}. */
final class FirstWorkQueue extends TimedTypedStateMachine<FirstWorkQueue.Change, Reply, Table, Rows> {

    sealed interface Change {}

    record Submit(String id, String payload, int delayMillis) implements Change {}

    record Claim(int leaseMillis) implements Change {}

    record Complete(String id, int attempt) implements Change {}

    record Delivered(List<Slot> slots) implements Change {}

    private static final Protocol<Change, Reply, Table, Rows> PROTOCOL =
            JacksonCodec.protocol(Change.class, Reply.class, Table.class, Rows.class);
    private static final int MAX_JOBS = 100_000;
    private static final int MAX_PAYLOAD_CHARS = 1_000;
    private static final int BATCH_ROWS = 100;
    private static final Pattern ID = Pattern.compile("[\\w-]{1,64}");
    private static final Codec<Job> JOB = JacksonCodec.canonical(Job.class);
    private static final Codec<Slot> SLOT = JacksonCodec.canonical(Slot.class);

    private final StateTable<String, Job> jobs = declareTable("jobs", Codec.utf8(), JOB);
    private final StateTable<Slot, String> ready = declareTable("ready", SLOT, Codec.utf8());
    private final StateTable<Slot, String> timers = declareTable("timers", SLOT, Codec.utf8());
    private final StateTable<Slot, Job> outbox = declareTable("outbox", SLOT, JOB);

    FirstWorkQueue() {
        super(PROTOCOL);
    }

    /** Reads every string and list, so that a null is refused here and cannot stop the nodes in {@link #execute}. */
    @Override
    protected void check(Change change) {
        switch (change) {
            case Submit submit -> {
                checkId(submit.id());
                checkThat(
                        submit.payload().length() <= MAX_PAYLOAD_CHARS,
                        "a payload has at most " + MAX_PAYLOAD_CHARS + " characters");
                checkThat(submit.delayMillis() >= 0, "the delay must not be negative");
            }
            case Claim claim -> checkThat(claim.leaseMillis() > 0, "the lease must be positive");
            case Complete complete -> {
                checkId(complete.id());
                checkThat(complete.attempt() > 0, "attempts count from 1");
            }
            case Delivered delivered -> delivered.slots().forEach(slot -> checkId(slot.id()));
        }
    }

    @Override
    protected Reply execute(Change change) {
        Optional<Job> job = Optional.empty();
        switch (change) {
            case Submit submit -> {
                if (!jobs.contains(submit.id()) && jobs.size() + outbox.size() < MAX_JOBS) {
                    job = Optional.of(add(new Job(submit.id(), submit.payload(), 0, now() + submit.delayMillis())));
                }
            }
            case Claim claim ->
                job = ready.range()
                        .first()
                        .flatMap(row -> jobs.get(row.getKey().id()))
                        .map(this::remove)
                        .map(old ->
                                add(new Job(old.id(), old.payload(), old.attempt() + 1, now() + claim.leaseMillis())));
            case Complete complete -> {
                job = jobs.get(complete.id())
                        .filter(held -> held.attempt() == complete.attempt())
                        .map(held -> remove(held).at(now()));
                job.ifPresent(done -> outbox.put(done.slot(), done));
            }
            case Delivered delivered -> delivered.slots().forEach(outbox::remove);
        }
        return new Reply(job);
    }

    @Override
    public long nextDeadline() {
        return timers.range().first().map(row -> row.getKey().time()).orElse(NO_DEADLINE);
    }

    @Override
    protected void expire() {
        for (int row = 0; row < BATCH_ROWS && nextDeadline() <= now(); row++) {
            Job job = remove(
                    jobs.get(timers.range().first().orElseThrow().getKey().id()).orElseThrow());
            add(job);
        }
    }

    @Override
    protected Rows read(Table table) {
        return switch (table) {
            case JOBS -> new Rows(jobs.size(), List.of());
            case READY -> new Rows(ready.size(), List.of());
            case PARKED -> throw new IllegalArgumentException("the first release parks no job");
            case OUTBOX ->
                new Rows(
                        outbox.size(),
                        outbox.range().stream()
                                .limit(BATCH_ROWS)
                                .map(Map.Entry::getValue)
                                .toList());
        };
    }

    private Job add(Job job) {
        jobs.put(job.id(), job);
        (job.time() <= now() ? ready : timers).put(job.slot(), "");
        return job;
    }

    private Job remove(Job job) {
        jobs.remove(job.id());
        ready.remove(job.slot());
        timers.remove(job.slot());
        return job;
    }

    private static void checkId(String id) {
        checkThat(ID.matcher(id).matches(), "an id has 1 to 64 letters, digits, '_' or '-'");
    }

    private static void checkThat(boolean holds, String rule) {
        if (!holds) {
            throw new IllegalArgumentException(rule);
        }
    }
}
