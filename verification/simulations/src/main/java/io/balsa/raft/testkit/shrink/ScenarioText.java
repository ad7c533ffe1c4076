package io.balsa.raft.testkit.shrink;

import io.balsa.raft.testkit.plan.ActionKind;
import io.balsa.raft.testkit.plan.AdminAction;
import io.balsa.raft.testkit.plan.ClientStep;
import io.balsa.raft.testkit.plan.Fate;
import io.balsa.raft.testkit.plan.Fault;
import io.balsa.raft.testkit.plan.ScheduledFault;
import io.balsa.raft.testkit.plan.Trigger;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Scenarios as text that a person can read and edit. A line is empty, a comment that begins with {@code #}, an option of the
 * plan ({@code KEY = VALUE}, times in seconds), or one of
 *
 * <pre>
 * strike NUMBER at TIME FAULT of leader|SERVER for TIME chance N
 * errand NUMBER at TIME ACT of leader|SERVER when MOMENT within TIME chance N
 * step CLIENT.NUMBER after TIME at SERVER chance N
 * fate FROM-&gt;TO KIND NUMBER lost
 * fate FROM-&gt;TO KIND NUMBER after TIME [again TIME]
 * </pre>
 *
 * A {@code strike} is a scheduled fault, an {@code errand} an admin action, a {@code step} a client request, and a
 * {@code fate} the loss, delay or duplication of one message. {@code chance} gives the seed for the line's random
 * details. {@code MOMENT} is an errand's {@link Trigger}, and {@code within} the longest delay of the fault that
 * follows the errand. Only {@code seed} is required: other options default to no faults. {@code expects} names the invariant
 * that the scenario violates, or violated before the bug was fixed.
 */
public final class ScenarioText {

    private static final List<String> MESSAGE_KINDS = List.of(
            "0",
            "PreVote",
            "PreVoteReply",
            "RequestVote",
            "RequestVoteReply",
            "AppendEntries",
            "AppendEntriesAccepted",
            "AppendEntriesRejected",
            "Heartbeat",
            "HeartbeatReply",
            "ReadRequest",
            "ReadReply",
            "RepairRequest",
            "RepairReply",
            "InstallSnapshot",
            "InstallSnapshotReply",
            "TimeoutNow");

    private static final int LINK_RADIX = 256; // a link is sender * LINK_RADIX + receiver

    private final List<ScheduledFault> scheduledFaults = new ArrayList<>();
    private final List<AdminAction> adminActions = new ArrayList<>();
    private final SortedMap<StepKey, ClientStep> steps = new TreeMap<>();
    private final SortedMap<MessageKey, Fate> fates = new TreeMap<>();
    private Options options = Options.faultFree(0);
    private String invariant = "";
    private boolean hasSeed;

    private ScenarioText() {}

    // --- writing ---

    /** Formats a scenario. The lines of the comment come first. */
    public static String write(Scenario scenario, String comment) {
        StringBuilder text = new StringBuilder();
        comment.lines().forEach(line -> text.append("# ").append(line).append('\n'));
        text.append("expects = ").append(scenario.invariant()).append('\n');
        Options.of(scenario.plan())
                .values()
                .forEach((key, value) ->
                        text.append(key).append(" = ").append(value).append('\n'));
        text.append('\n');
        scenario.scheduledFaults()
                .forEach(scheduled -> text.append(line(scheduled)).append('\n'));
        scenario.adminActions()
                .forEach(adminAction -> text.append(line(adminAction)).append('\n'));
        scenario.steps().forEach((key, step) -> text.append(line(key, step)).append('\n'));
        scenario.fates().forEach((key, fate) -> text.append(line(key, fate)).append('\n'));
        return text.toString();
    }

    private static String line(ScheduledFault scheduled) {
        return "strike " + scheduled.number() + " at " + Seconds.text(scheduled.atNanos()) + " " + scheduled.fault()
                + " of " + target(scheduled.victim()) + " for " + Seconds.text(scheduled.durationNanos()) + " chance "
                + scheduled.seed();
    }

    private static String line(AdminAction adminAction) {
        return "errand " + adminAction.number() + " at " + Seconds.text(adminAction.atNanos()) + " "
                + adminAction.kind()
                + " of "
                + target(adminAction.target()) + " when " + adminAction.trigger() + " within "
                + Seconds.text(adminAction.maxFaultDelayNanos()) + " chance " + adminAction.seed();
    }

    /** Formats the target of a fault or admin action; 0 stands for the leader. */
    private static String target(int number) {
        return number == ScheduledFault.LEADER ? "leader" : Integer.toString(number);
    }

    private static int parseTarget(String target) {
        return target.equals("leader") ? ScheduledFault.LEADER : Integer.parseInt(target);
    }

    private static String line(StepKey key, ClientStep step) {
        return "step " + key.client() + "." + key.number() + " after " + Seconds.text(step.pauseNanos()) + " at "
                + step.server() + " chance " + step.seed();
    }

    private static String line(MessageKey key, Fate fate) {
        String prefix = "fate " + key.link() / LINK_RADIX + "->" + key.link() % LINK_RADIX + " " + kind(key.kind())
                + " " + key.number();
        if (fate.lost()) {
            return prefix + " lost";
        }
        String arrives = prefix + " after " + Seconds.text(fate.delayNanos());
        return fate.isDuplicated() ? arrives + " again " + Seconds.text(fate.duplicateDelayNanos()) : arrives;
    }

    private static String kind(int code) {
        return code < MESSAGE_KINDS.size() ? MESSAGE_KINDS.get(code) : Integer.toString(code);
    }

    // --- reading ---

    /**
     * Parses a scenario. A leading byte order mark counts as white space.
     *
     * @throws IllegalArgumentException if a line is invalid, which the message names, or if the seed is missing
     */
    public static Scenario read(String text) {
        ScenarioText reader = new ScenarioText();
        List<String> lines = text.replaceFirst("^\uFEFF", " ").lines().toList();
        for (int i = 0; i < lines.size(); i++) {
            try {
                reader.readLine(lines.get(i).strip());
            } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
                throw new IllegalArgumentException(
                        "line " + (i + 1) + ", '" + lines.get(i) + "': " + e.getMessage(), e);
            }
        }
        if (!reader.hasSeed) {
            throw new IllegalArgumentException("no scenario found: the line 'seed = N' is missing");
        }
        reader.scheduledFaults.sort(Comparator.comparingLong(ScheduledFault::atNanos));
        reader.adminActions.sort(Comparator.comparingLong(AdminAction::atNanos));
        return new Scenario(
                reader.invariant,
                reader.options.plan(),
                reader.scheduledFaults,
                reader.adminActions,
                reader.steps,
                reader.fates);
    }

    private void readLine(String line) {
        if (line.isEmpty() || line.startsWith("#")) {
            return;
        }
        List<String> words = List.of(line.split("\\s+", -1));
        switch (words.get(0)) {
            case "strike" -> readFault(words);
            case "errand" -> readAction(words);
            case "step" -> readStep(words);
            case "fate" -> readFate(words);
            default -> readOption(line);
        }
    }

    private void readOption(String line) {
        int equals = line.indexOf('=');
        if (equals < 0) {
            throw new IllegalArgumentException(
                    "expected KEY = VALUE, or a line that starts with strike, errand, step or fate");
        }
        String key = line.substring(0, equals).strip();
        String value = line.substring(equals + 1).strip();
        if (key.equals("expects")) {
            invariant = value;
        } else {
            options = options.with(key, value);
            hasSeed |= key.equals("seed");
        }
    }

    private void readFault(List<String> words) {
        scheduledFaults.add(new ScheduledFault(
                Integer.parseInt(words.get(1)),
                Seconds.nanos(wordAfter("at", words)),
                Fault.valueOf(words.get(words.indexOf("of") - 1)),
                parseTarget(wordAfter("of", words)),
                Seconds.nanos(wordAfter("for", words)),
                Long.parseLong(wordAfter("chance", words))));
    }

    private void readAction(List<String> words) {
        adminActions.add(new AdminAction(
                Integer.parseInt(words.get(1)),
                Seconds.nanos(wordAfter("at", words)),
                ActionKind.valueOf(words.get(words.indexOf("of") - 1)),
                parseTarget(wordAfter("of", words)),
                Trigger.valueOf(wordAfter("when", words)),
                Seconds.nanos(wordAfter("within", words)),
                Long.parseLong(wordAfter("chance", words))));
    }

    private void readStep(List<String> words) {
        String[] key = words.get(1).split("\\.", -1);
        steps.put(
                new StepKey(Integer.parseInt(key[0]), Long.parseLong(key[1])),
                new ClientStep(
                        Seconds.nanos(wordAfter("after", words)),
                        Integer.parseInt(wordAfter("at", words)),
                        Long.parseLong(wordAfter("chance", words))));
    }

    private void readFate(List<String> words) {
        String[] link = words.get(1).split("->", -1);
        int knownKind = MESSAGE_KINDS.indexOf(words.get(2));
        MessageKey key = new MessageKey(
                Integer.parseInt(link[0]) * LINK_RADIX + Integer.parseInt(link[1]),
                knownKind >= 0 ? knownKind : Integer.parseInt(words.get(2)),
                Long.parseLong(words.get(3)));
        if (words.contains("lost")) {
            fates.put(key, Fate.LOST);
        } else {
            long again = words.contains("again") ? Seconds.nanos(wordAfter("again", words)) : -1;
            fates.put(key, new Fate(/* lost= */ false, Seconds.nanos(wordAfter("after", words)), again));
        }
    }

    private static String wordAfter(String word, List<String> words) {
        int place = words.indexOf(word);
        if (place < 0) {
            throw new IllegalArgumentException("'" + word + "' is missing");
        }
        return words.get(place + 1);
    }
}
