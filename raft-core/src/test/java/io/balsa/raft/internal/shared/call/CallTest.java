package io.balsa.raft.internal.shared.call;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.balsa.raft.ApplicationLevel;
import io.balsa.raft.Levels;
import io.balsa.raft.internal.shared.version.LibraryFeature;
import java.util.Arrays;
import org.junit.jupiter.api.Test;

final class CallTest {

    private final Call command = Call.of(Call.Kind.COMMAND, ValueFormat.ORIGINAL.withLevel(4), 2);

    @Test
    void aNestedCallRestoresTheOuterOneEvenIfItThrows() {
        Call afterwards = command.run(() -> {
            assertThatIllegalStateException()
                    .isThrownBy(() -> Call.ofValidation(5).run(ApplicationLevel::current));
            return Call.current();
        });

        assertThat(afterwards).isSameAs(command);
        assertThat(Call.current()).isSameAs(Call.NONE);
    }

    @Test
    void aValidationInsideACommandInheritsNothing() {
        Call seen = command.run(() -> Call.ofValidation(5).run(Call::current));

        assertThat(seen.isEntry()).isFalse();
        assertThat(seen.format()).isSameAs(ValueFormat.STABLE.withLevel(5));
    }

    @Test
    void anotherApplicationLevelKeepsTheRestOfTheCall() {
        Call seen = command.atTimeEntry(9).run(() -> ApplicationLevel.callAt(3, Call::current));

        assertThat(seen.applicationLevel()).isEqualTo(3);
        assertThat(seen.entryLevel()).isEqualTo(4);
        assertThat(seen.timeIndex()).isEqualTo(9);
        assertThat(seen.format()).isSameAs(command.format());
    }

    @Test
    void aCommandThatRestoresIsStillACommand() {
        assertThat(command.restoring().isRestore()).isFalse();
        assertThat(Call.NONE.restoring().isRestore()).isTrue();
    }

    @Test
    void eachSnapshotCountsItsOwnBytes() {
        Call write = Call.of(Call.Kind.WRITE, ValueFormat.STABLE, 1);

        long nested = write.run(() -> Call.countEncoded(7) + ApplicationLevel.callAt(2, () -> Call.countEncoded(1)));
        long next = write.run(() -> Call.countEncoded(1));

        assertThat(nested).isEqualTo(7);
        assertThat(next).isZero();
    }

    @Test
    void theLatestLevelIsThatOfTheLatestFeature() {
        assertThat(Arrays.stream(LibraryFeature.values())
                        .mapToInt(LibraryFeature::level)
                        .max())
                .hasValue(Levels.LATEST_LIBRARY);
    }
}
