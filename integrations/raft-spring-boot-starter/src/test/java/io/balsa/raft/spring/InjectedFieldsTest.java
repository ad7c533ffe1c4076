package io.balsa.raft.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.Command;
import io.balsa.raft.StateMachine;
import io.balsa.raft.typed.Codec;
import io.balsa.raft.typed.Protocol;
import io.balsa.raft.typed.StateTable;
import io.balsa.raft.typed.TypedStateMachine;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

/** What Spring injects is no state, and a proxy hides no field that is. */
class InjectedFieldsTest {

    private static final Codec<Long> LONG = Codec.int64();

    static class Prices extends TypedStateMachine<Long, Long, Long, Long> {
        private final StateTable<Long, Long> rows = declareTable("rows", LONG, LONG);

        @Value("${fee}")
        private long fee;

        @Value("#{{1, 2}}")
        private List<Integer> tiers = new ArrayList<>();

        private long rate;

        Prices() {
            super(new Protocol<>(LONG, LONG, LONG, LONG));
        }

        @Autowired
        void setRate(@Value("${rate}") long rate) {
            this.rate = rate;
        }

        @Override
        protected Long execute(Long amount) {
            return amount * rate + fee + tiers.size();
        }

        @Override
        protected Long read(Long query) {
            return rows.size();
        }
    }

    static class Numbering extends Prices {
        private long lastId;

        @Override
        protected Long execute(Long amount) {
            return ++lastId;
        }
    }

    private final ApplicationContextRunner runner =
            new ApplicationContextRunner().withPropertyValues("fee=300", "rate=10");

    @Test
    void injectedSettingsAreAcceptedBehindAProxy() {
        runner.withBean(Prices.class).run(context -> {
            var proxy = (StateMachine) new ProxyFactory(context.getBean(Prices.class)).getProxy();

            assertThat(proxy.apply(new Command(1, 1, ByteBuffer.wrap(LONG.encode(4L)))))
                    .isEqualTo(LONG.encode(342L));
        });
    }

    @Test
    void stateInAFieldStopsTheContext() {
        runner.withBean(Numbering.class)
                .run(context -> assertThat(context)
                        .getFailure()
                        .rootCause()
                        .hasMessageContaining("reset it: its field lastId changes."));
    }
}
