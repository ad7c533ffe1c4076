package io.balsa.raft.testkit.throwing;

import io.balsa.raft.testkit.draws.Draws;
import java.util.List;

/**
 * What a seed draws for one group.
 *
 * @param builds what each start draws its build from
 * @param oddShare the share of odd commands
 */
record Design(Home home, Calls calls, boolean isTimed, List<Build> builds, double oddShare) {

    /** Where the state lives. A node rebuilds after each verdict, unless the state can undo a command. */
    enum Home {
        FIELDS,
        DECLARED_STATE,
        DATABASE,
        UNDOING_DATABASE
    }

    enum Calls {
        SINGLE,
        FOR_EACH,
        /** The node cannot tell at which command such an {@code applyAll} has thrown. */
        OWN_LOOP
    }

    private static final List<List<Build>> MIXES = List.of(
            List.of(Build.CORRECTED),
            List.of(Build.THROWS),
            List.of(Build.THROWS, Build.THROWS, Build.THROWS, Build.CORRECTED),
            List.of(Build.THROWS, Build.THROWS, Build.CORRECTED),
            List.of(Build.THROWS, Build.THROWS, Build.FLAKY),
            List.of(Build.THROWS, Build.FLAKY, Build.CORRECTED),
            List.of(Build.THROWS, Build.FLAKY),
            List.of(Build.FLAKY));

    static Design draw(Draws draws) {
        Home home = Home.values()[draws.nextInt(Home.values().length)];
        boolean isTyped = home == Home.DECLARED_STATE;
        return new Design(
                home,
                isTyped || draws.nextBoolean() ? Calls.SINGLE : draws.nextBoolean() ? Calls.FOR_EACH : Calls.OWN_LOOP,
                !isTyped && draws.chance(0.3),
                MIXES.get(draws.nextInt(MIXES.size())),
                draws.logUniform(3, 50) / 100.0);
    }

    /** A script decides by itself what throws. */
    Design forScript(Script script) {
        if (script == Script.WITNESS_LEADS) { // such an applyAll makes a node replay up to the command that throws
            return new Design(Home.FIELDS, Calls.OWN_LOOP, /* isTimed= */ false, List.of(Build.THROWS), oddShare);
        }
        return new Design(home, calls, /* isTimed= */ false, List.of(Build.THROWS), oddShare);
    }

    boolean hasDatabase() {
        return home == Home.DATABASE || home == Home.UNDOING_DATABASE;
    }
}
