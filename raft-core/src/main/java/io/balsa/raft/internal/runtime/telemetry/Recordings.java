package io.balsa.raft.internal.runtime.telemetry;

import jdk.jfr.Category;
import jdk.jfr.DataAmount;
import jdk.jfr.Description;
import jdk.jfr.Event;
import jdk.jfr.EventType;
import jdk.jfr.FlightRecorder;
import jdk.jfr.FlightRecorderListener;
import jdk.jfr.Label;
import jdk.jfr.Name;
import jdk.jfr.StackTrace;
import jdk.jfr.Threshold;

/** The JDK Flight Recorder event types. */
final class Recordings {

    static final EventType ELECTION = EventType.getEventType(Election.class);
    static final EventType LOG_WRITE = EventType.getEventType(LogWrite.class);
    static final EventType COMMIT = EventType.getEventType(Commit.class);
    static final EventType SNAPSHOT = EventType.getEventType(Snapshot.class);

    private Recordings() {}

    /** Registers all event types. */
    static void load() {
        FlightRecorder.register(TermChange.class);
        FlightRecorder.register(MembershipChange.class);
    }

    /**
     * Detects the first use of Flight Recorder. Loading the event types earlier would add 200 ms to startup. It listens only
     * while a node runs, because the JDK's list of listeners would keep an undeployed application's classes loaded.
     */
    static final class Use implements FlightRecorderListener {

        private static final Use LISTENER = new Use();

        private static volatile boolean begun;
        private static int nodes;

        private Use() {}

        static synchronized void onNodeStarted() {
            if (nodes++ == 0) {
                FlightRecorder.addListener(LISTENER); // called at once if the recorder is already in use
            }
        }

        static synchronized void onNodeStopped() {
            if (--nodes == 0) {
                FlightRecorder.removeListener(LISTENER);
            }
        }

        static boolean hasBegun() {
            return begun;
        }

        @Override
        public void recorderInitialized(FlightRecorder recorder) {
            load(); // on this thread, so that no agent waits for the loading
            begun = true;
        }
    }

    @Category("Raft")
    @StackTrace(false)
    abstract static class OfNode extends Event {
        @Label("Node")
        public long node;

        @Label("Term")
        public long term;
    }

    /** From the first request for a vote to the outcome. */
    @Name("io.balsa.raft.Election")
    @Label("Election")
    static final class Election extends OfNode {
        @Label("Won")
        public boolean won;
    }

    /** A server has seen a higher term. */
    @Name("io.balsa.raft.TermChange")
    @Label("Term change")
    static final class TermChange extends OfNode {
        @Label("Role")
        public String role = "";
    }

    /** From handing something to the disk until it is durable. */
    @Name("io.balsa.raft.LogWrite")
    @Label("Log write")
    @Description("Only those that take longer than the threshold")
    @Threshold("20 ms")
    static final class LogWrite extends OfNode {
        @Label("Last index")
        public long lastIndex;
    }

    /** From appending entries until they are committed. */
    @Name("io.balsa.raft.Commit")
    @Label("Commit")
    @Description("Only those that take longer than the threshold; of those that overlap, the first")
    @Threshold("100 ms")
    static final class Commit extends OfNode {
        @Label("Last index")
        public long lastIndex;
    }

    /** A snapshot is taken or restored. */
    @Name("io.balsa.raft.Snapshot")
    @Label("Snapshot")
    static final class Snapshot extends OfNode {
        @Label("Index")
        public long index;

        @Label("Size")
        @DataAmount
        public long sizeBytes;

        @Label("Restored")
        public boolean restored;
    }

    /** Another membership is in effect. */
    @Name("io.balsa.raft.MembershipChange")
    @Label("Membership change")
    static final class MembershipChange extends OfNode {
        @Label("Voters")
        public String voters = "";

        @Label("Learners")
        public String learners = "";
    }
}
