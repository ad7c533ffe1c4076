package io.balsa.raft.testkit;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.raft.ApplicationLevel;
import io.balsa.raft.typed.Codec;
import io.balsa.raft.typed.Protocol;
import io.balsa.raft.typed.StateTable;
import io.balsa.raft.typed.TimedTypedStateMachine;
import java.util.Map;
import java.util.random.RandomGenerator;

/** Two releases of a typed service whose tickets expire. Level 2 adds a command, a table and a migration, and changes two rules. */
final class Tickets {

    private static final Protocol<String, Long, String, Long> PROTOCOL =
            new Protocol<>(Codec.utf8(), Codec.int64(), Codec.utf8(), Codec.int64());

    private Tickets() {}

    static byte[] command(RandomGenerator random) {
        return ((random.nextInt(4) == 0 ? "cancel " : "issue ") + random.nextInt(6)).getBytes(UTF_8);
    }

    /** The code that the second release leaves as it is. */
    abstract static class Common extends TimedTypedStateMachine<String, Long, String, Long> {
        final StateTable<String, Long> expiries;

        /** The releases write the same row with different bytes, as they would after adding an empty field. */
        Common(String padding) {
            super(PROTOCOL);
            expiries = declareTable(
                    "expiries",
                    Codec.utf8(),
                    Codec.<Long>of(
                            time -> (time + padding).getBytes(UTF_8),
                            bytes -> Long.valueOf(new String(bytes, UTF_8).strip())));
        }

        long issue(String command, long millis) {
            requireIssue(command);
            expiries.put(command.substring("issue ".length()), now() + millis);
            return now() + millis + expiries.size();
        }

        static void requireIssue(String command) {
            if (!command.startsWith("issue ")) {
                throw new IllegalArgumentException("unknown command");
            }
        }

        @Override
        public long nextDeadline() {
            long next = NO_DEADLINE;
            for (Map.Entry<String, Long> row : expiries) {
                next = Math.min(next, row.getValue());
            }
            return next;
        }

        @Override
        protected void expire() {
            for (Map.Entry<String, Long> row : expiries) {
                if (row.getValue() <= now()) {
                    expiries.remove(row.getKey());
                    return;
                }
            }
        }

        @Override
        protected Long read(String ticket) {
            return expiries.get(ticket).orElse(0L);
        }
    }

    static final class First extends Common {
        First() {
            super("");
        }

        @Override
        protected void check(String command) {
            requireIssue(command);
        }

        @Override
        protected Long execute(String command) {
            return issue(command, 500);
        }
    }

    static class Second extends Common {
        final StateTable<String, Long> notes = declareTable("notes", Codec.utf8(), Codec.int64());

        Second() {
            super(" ");
        }

        int level() {
            return ApplicationLevel.current();
        }

        @Override
        protected void check(String command) {
            if (command.startsWith("cancel ")) {
                ApplicationLevel.require(2);
            }
        }

        @Override
        public void levelChanged(int from, int to) {
            notes.put("migrated to " + level(), expiries.size());
        }

        @Override
        protected Long execute(String command) {
            if (command.startsWith("cancel ")) {
                notes.put(command, now());
                return expiries.remove(command.substring("cancel ".length())) ? 1L : 0L;
            }
            return issue(command, level() >= 2 ? 800 : 500);
        }

        @Override
        public long nextDeadline() {
            long next = super.nextDeadline();
            return level() >= 2 && next != NO_DEADLINE ? next + 50 : next;
        }

        @Override
        protected Long read(String ticket) {
            return super.read(ticket) + (level() >= 2 ? notes.size() : 0);
        }
    }
}
