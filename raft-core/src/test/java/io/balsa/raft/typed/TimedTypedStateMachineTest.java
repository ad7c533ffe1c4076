package io.balsa.raft.typed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.balsa.raft.Command;
import io.balsa.raft.TimedStateMachine;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class TimedTypedStateMachineTest {

    private static final class Alarm extends TimedTypedStateMachine<Long, Long, String, Long> {
        private final State<Long> ringsAt = state(NO_DEADLINE, Codec.int64());
        private final transient List<Long> rings = new ArrayList<>();

        Alarm() {
            super(new Protocol<>(Codec.int64(), Codec.int64(), Codec.utf8(), Codec.int64()));
        }

        @Override
        protected Long execute(Long millis) {
            return ringsAt.set(now() + millis);
        }

        @Override
        public long nextDeadline() {
            return ringsAt.get();
        }

        @Override
        protected void expire() {
            rings.add(now());
            ringsAt.set(NO_DEADLINE);
        }

        @Override
        protected Long read(String query) {
            return now();
        }
    }

    private final Alarm alarm = new Alarm();

    @Test
    void expiresOnlyWhenADeadlineIsDue() {
        alarm.apply(new Command(1, 1, 100, ByteBuffer.wrap(Codec.int64().encode(50L))));

        List.of(149L, 150L, 151L).forEach(alarm::advance);

        assertThat(alarm.rings).containsExactly(150L);
        assertThat(alarm.nextDeadline()).isEqualTo(TimedStateMachine.NO_DEADLINE);
    }

    @Test
    void aQueryCannotReadTheTime() {
        alarm.apply(new Command(1, 1, 100, ByteBuffer.wrap(Codec.int64().encode(50L))));

        assertThatIllegalStateException()
                .isThrownBy(() -> alarm.query(new byte[0]))
                .withMessageContaining("only in execute and expire");
    }
}
