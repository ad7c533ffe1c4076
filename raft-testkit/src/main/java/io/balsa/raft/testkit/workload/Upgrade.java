package io.balsa.raft.testkit.workload;

import io.balsa.raft.ApplicationLevel;
import io.balsa.raft.CommandValidator;
import io.balsa.raft.StateMachine;
import io.balsa.raft.internal.shared.call.Call;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The deployment of a user's application over its previous build.
 *
 * @param oldMachines creates an empty state machine of the old build
 * @param oldLevel the application level at which the cluster starts
 * @param newLevel the level that is activated in the end; equal to the old one if the new build adds none
 */
public record Upgrade(Supplier<? extends StateMachine> oldMachines, int oldLevel, int newLevel) {

    /** The version of the old build, as {@link Workload#machine(int, int)} gets it. */
    public static final int OLD_BUILD = 0;

    /** The version of the new build. */
    public static final int NEW_BUILD = 1;

    /** Whether a node may still run the old build at this position. */
    boolean allowsOldBuildAt(Position position) {
        return position.level() <= oldLevel;
    }

    /** Why the new build would refuse this command even after the activation, so that a run would pass without testing it. */
    Optional<String> whyNeverAccepted(CommandValidator validator, ByteBuffer command) {
        int outerRequired = Call.takeRequired();
        boolean accepted = NoLevel.call(() -> accepts(validator, command));
        boolean asksForLevel = !accepted && ApplicationLevel.callAt(newLevel, () -> accepts(validator, command));
        int required = Call.takeRequired();
        Call.require(outerRequired);
        if (asksForLevel) {
            return Optional.of(
                    "the new build's validator calls ApplicationLevel.current(), which throws there, so it always"
                            + " refuses a command; call ApplicationLevel.require instead");
        }
        return accepted && required > newLevel
                ? Optional.of("a command requires application level " + required
                        + ", but .upgradeFrom(...) activates only level " + newLevel)
                : Optional.empty();
    }

    private static boolean accepts(CommandValidator validator, ByteBuffer command) {
        try {
            validator.validate(command.duplicate());
            return true;
        } catch (Exception | AssertionError | StackOverflowError | LinkageError _) {
            return false;
        }
    }

    private int nextLevel() {
        return Math.max(newLevel, oldLevel + 1);
    }

    /** The remedy for builds that treat a command or a deadline differently. */
    String behaviourRemedy() {
        return "Both builds must behave alike until level " + nextLevel() + " is active. For a new command, call"
                + " ApplicationLevel.require(" + nextLevel() + ") in the validator or in check(...); the old build's"
                + " validator must refuse it. For a changed rule, branch on ApplicationLevel.current()";
    }

    /** The remedy for an old build that cannot use the new build's snapshots. */
    String formatRemedy() {
        return "While ApplicationLevel.current() is below " + nextLevel()
                + ", write snapshots in the old format, and leave new fields and tables empty";
    }

    /** The likely remedies for a restored state machine that differs at this position. */
    String restoreRemedy(Position position) {
        return position.level() == 1
                ? formatRemedy()
                : "A restore does not repeat levelChanged, so read ApplicationLevel.current() instead of keeping the"
                        + " level in a field. " + formatRemedy();
    }
}
