package io.balsa.raft.testkit.workload;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.Command;
import io.balsa.raft.Outcome;
import io.balsa.raft.testkit.linearizability.RegisterModel;
import io.balsa.raft.testkit.oracle.Violation;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

@DisplayName("RegisterHistoryTest: The history of register clients")
class RegisterHistoryTest {

    private static final int MANY = 60;
    private static final RegisterModel.Output DONE = new RegisterModel.Done();

    private final RegisterHistory history = new RegisterHistory();
    private long index;

    private long put(String value) {
        long id = history.beginPut(1, "k", value, 0);
        history.setCommand(id, bytes(value));
        return id;
    }

    private long delete() {
        long id = history.beginDelete(1, "k", 0);
        history.setCommand(id, bytes("delete"));
        return id;
    }

    private void apply(String command) {
        history.onApplied(new Command(++index, 1, ByteBuffer.wrap(bytes(command))), DONE, 0);
    }

    private void acknowledge(long id, long at) {
        history.completeWrite(id, at, Optional.empty(), 0);
    }

    private void read(String value) {
        long id = history.beginGet(2, "k", 0);
        history.completeRead(id, value, index, 0);
    }

    private static byte[] bytes(String text) {
        return text.getBytes(UTF_8);
    }

    @Test
    @DisplayName("is linearized by the log order without a search, even with many equal pending commands")
    void manyConcurrentCommands() {
        List<Long> puts = new ArrayList<>();
        for (int i = 0; i < MANY; i++) {
            puts.add(put("v" + i));
            history.fail(delete(), Outcome.UNKNOWN, 0);
        }
        for (int i = MANY - 1; i >= 0; i--) {
            apply("v" + i);
            read("v" + i);
            read("v" + i);
            if (i % 3 == 0) {
                apply("delete");
                read(Registers.ABSENT);
            }
        }
        for (int i = 0; i < MANY; i++) {
            acknowledge(puts.get(i), indexOf(i));
        }
        assertThatCode(() -> history.check(/* searchWithoutHint= */ false)).doesNotThrowAnyException();
    }

    /** The log index of a put. The puts are applied in descending order, with a deletion after every third one. */
    private static long indexOf(int put) {
        long deletions = 0;
        for (int i = put + 1; i < MANY; i++) {
            deletions += i % 3 == 0 ? 1 : 0;
        }
        return MANY - put + deletions;
    }

    @Test
    @DisplayName("places each of several equal commands at the index of its acknowledgement")
    void equalCommands() {
        long first = delete();
        long second = delete();
        put("a");
        apply("delete");
        apply("a");
        read("a");
        apply("delete");
        history.fail(first, Outcome.UNKNOWN, 0);
        acknowledge(second, 1);
        read(Registers.ABSENT);

        assertThatCode(() -> history.check(/* searchWithoutHint= */ true)).doesNotThrowAnyException();
    }

    @Test
    @DisplayName("is not linearizable if a read saw a value overwritten before it began")
    void staleRead() {
        long first = put("a");
        apply("a");
        acknowledge(first, 1);
        long second = put("b");
        apply("b");
        acknowledge(second, 2);
        long get = history.beginGet(2, "k", 0);
        history.completeRead(get, "a", 1, 0);

        assertThatThrownBy(() -> history.check(/* searchWithoutHint= */ false))
                .isInstanceOfSatisfying(
                        Violation.class, found -> assertThat(found.invariant()).isEqualTo("R1"));
    }

    @Test
    @DisplayName("is not linearizable if a refused or unapplied command had a visible effect")
    void effectOfAnUnappliedCommand() {
        history.fail(put("a"), Outcome.NOT_APPLIED, 0);
        read("a");

        assertThatThrownBy(() -> history.check(/* searchWithoutHint= */ false)).isInstanceOf(Violation.class);
    }
}
