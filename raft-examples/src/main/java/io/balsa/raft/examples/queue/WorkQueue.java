package io.balsa.raft.examples.queue;

import io.balsa.raft.ApplicationLevel;
import io.balsa.raft.examples.queue.Jobs.Cancel;
import io.balsa.raft.examples.queue.Jobs.Change;
import io.balsa.raft.examples.queue.Jobs.Claim;
import io.balsa.raft.examples.queue.Jobs.Complete;
import io.balsa.raft.examples.queue.Jobs.Delivered;
import io.balsa.raft.examples.queue.Jobs.Job;
import io.balsa.raft.examples.queue.Jobs.Reply;
import io.balsa.raft.examples.queue.Jobs.Retry;
import io.balsa.raft.examples.queue.Jobs.Rows;
import io.balsa.raft.examples.queue.Jobs.Slot;
import io.balsa.raft.examples.queue.Jobs.Submit;
import io.balsa.raft.examples.queue.Jobs.Table;
import io.balsa.raft.jackson.JacksonCodec;
import io.balsa.raft.typed.Codec;
import io.balsa.raft.typed.StateTable;
import io.balsa.raft.typed.TimedTypedStateMachine;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The replicated queue. Each unfinished job is in {@code jobs}, and in one of {@code ready}, {@code parked} and, while it is delayed or
 * claimed, {@code timers}.
 *
 * <p>Application level 2 adds {@link Cancel}, and puts a job whose lease has ended at the front of the queue. Level 3 numbers the jobs to
 * keep their order, parks a job that has used up its attempts, and adds {@link Retry}.
 *
 * <p>A delayed job joins the queue when it is due. Jobs that are due at one log time are ordered by their submission, or below level 3 by
 * their id. Jobs from before level 3 keep their places and attempts, and older clients work at every level, because the replies are the
 * same. A parked job is unfinished: it keeps its id and counts towards the queue's capacity, and a slow worker can still complete it.
 */
final class WorkQueue extends TimedTypedStateMachine<Change, Reply, Table, Rows> {

    /** Sorts the jobs. Many share one log time, so the number of the submission breaks ties. A job from below level 3 has no number. */
    record Place(long time, Optional<Long> number, String id) implements Comparable<Place> {
        private static final Comparator<Place> ORDER = Comparator.comparingLong(Place::time)
                .thenComparingLong(place -> place.number().orElse(0L))
                .thenComparing(Place::id);

        @Override
        public int compareTo(Place other) {
            return ORDER.compare(this, other);
        }
    }

    private static final int MAX_ATTEMPTS = 5;
    private static final int MAX_JOBS = 100_000;
    private static final int MAX_PAYLOAD_CHARS = 1_000;
    private static final int BATCH_ROWS = 100;
    private static final Pattern ID = Pattern.compile("[\\w-]{1,64}");
    private static final Codec<Job> JOB = JacksonCodec.canonical(Job.class);
    private static final Codec<Slot> SLOT = JacksonCodec.canonical(Slot.class);
    private static final Codec<Place> PLACE = JacksonCodec.canonical(Place.class);

    private final StateTable<String, Job> jobs = declareTable("jobs", Codec.utf8(), JOB);
    private final StateTable<Place, String> ready = declareTable("ready", PLACE, Codec.utf8());
    private final StateTable<Place, String> timers = declareTable("timers", PLACE, Codec.utf8());
    private final StateTable<Place, String> parked = declareTable("parked", PLACE, Codec.utf8());
    private final StateTable<Slot, Job> outbox = declareTable("outbox", SLOT, JOB);
    // The numbers are not in Job, because an older client cannot decode a reply with a new component.
    private final StateTable<String, Long> numbers = declareTable("numbers", Codec.utf8(), Codec.int64());
    private final StateTable<String, Long> counters = declareTable("counters", Codec.utf8(), Codec.int64());

    WorkQueue() {
        super(Jobs.PROTOCOL);
    }

    /** Reads every string and list, so that a null is refused here and cannot stop the nodes in {@link #execute}. */
    @Override
    protected void check(Change change) {
        switch (change) {
            case Cancel cancel -> {
                ApplicationLevel.require(2);
                checkId(cancel.id());
            }
            case Retry retry -> {
                ApplicationLevel.require(3);
                checkId(retry.id());
            }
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
            case Cancel cancel -> job = jobs.get(cancel.id()).map(this::finish);
            case Retry retry ->
                job = jobs.get(retry.id())
                        .filter(held -> parked.contains(placeOf(held)))
                        .map(held -> enqueue(remove(held).at(now())));
            case Submit submit -> {
                if (!jobs.contains(submit.id()) && jobs.size() + outbox.size() < MAX_JOBS) {
                    job = Optional.of(enqueue(new Job(submit.id(), submit.payload(), 0, now() + submit.delayMillis())));
                }
            }
            case Claim claim ->
                job = ready.range()
                        .first()
                        .map(row -> remove(jobAt(row.getKey())))
                        .map(old ->
                                add(new Job(old.id(), old.payload(), old.attempt() + 1, now() + claim.leaseMillis())));
            case Complete complete -> {
                job = jobs.get(complete.id())
                        .filter(held -> held.attempt() == complete.attempt())
                        .map(held -> finish(held).at(now()));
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
            Job job = remove(jobAt(timers.range().first().orElseThrow().getKey()));
            if (job.attempt() >= MAX_ATTEMPTS && ApplicationLevel.current() >= 3) {
                jobs.put(job.id(), job);
                parked.put(placeOf(job), "");
            } else {
                boolean goesFirst = job.attempt() > 0 && ApplicationLevel.current() >= 2;
                add(goesFirst ? job.at(0) : job);
            }
        }
    }

    @Override
    protected Rows read(Table table) {
        return switch (table) {
            case JOBS -> new Rows(jobs.size(), List.of());
            case READY -> new Rows(ready.size(), List.of());
            case OUTBOX -> rows(outbox.size(), outbox.range().stream().map(Map.Entry::getValue));
            case PARKED -> rows(parked.size(), parked.range().keys().map(this::jobAt));
        };
    }

    private static Rows rows(long count, Stream<Job> all) {
        return new Rows(count, all.limit(BATCH_ROWS).toList());
    }

    private Job enqueue(Job job) {
        if (ApplicationLevel.current() >= 3) {
            long number = counters.get("submissions").orElse(0L) + 1;
            counters.put("submissions", number);
            numbers.put(job.id(), number);
        }
        return add(job);
    }

    private Job finish(Job job) {
        remove(job);
        numbers.remove(job.id());
        return job;
    }

    private Job add(Job job) {
        jobs.put(job.id(), job);
        (job.time() <= now() ? ready : timers).put(placeOf(job), "");
        return job;
    }

    private Job remove(Job job) {
        Place place = placeOf(job);
        jobs.remove(job.id());
        ready.remove(place);
        timers.remove(place);
        parked.remove(place);
        return job;
    }

    private Place placeOf(Job job) {
        return new Place(job.time(), numbers.get(job.id()), job.id());
    }

    private Job jobAt(Place place) {
        return jobs.get(place.id()).orElseThrow();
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
