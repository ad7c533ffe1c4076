package io.balsa.raft.jackson;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.annotation.JsonIdentityInfo;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.ObjectIdGenerators;
import io.balsa.raft.StateMachine;
import io.balsa.raft.internal.shared.call.ValueFormat;
import io.balsa.raft.typed.Codec;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import tools.jackson.core.type.TypeReference;
import tools.jackson.databind.json.JsonMapper;

/** What {@code balsa verify} compares of a typed state. */
final class ComparedFormTest {

    record Seat(int row) {}

    @JsonIdentityInfo(generator = ObjectIdGenerators.UUIDGenerator.class)
    static final class Guest {
        int age;
    }

    record Hall(
            Map<Seat, Set<Integer>> seats,
            Map<Integer, Guest> guests,
            @JsonTypeInfo(use = JsonTypeInfo.Id.NAME) Object notes) {}

    @Test
    void theOrderOfFillingDoesNotMatter() {
        for (Codec<Hall> codec : List.of(
                JacksonCodec.of(Hall.class),
                JacksonCodec.canonical(Hall.class),
                JacksonCodec.of(new JsonMapper(), Hall.class))) {
            assertThat(form(codec, hall(1, 2, 3)))
                    .isEqualTo(form(codec, hall(3, 1, 2)))
                    .isNotEqualTo(form(codec, hall(1, 2, 4)));
        }
    }

    @Test
    void theBytesNeverChange() {
        assertThat(form(JacksonCodec.of(Hall.class), hall(10, 9)).replace('"', '\''))
                .isEqualTo("{'seats':{'@json:{\\'row\\':10}':[10,9],'@json:{\\'row\\':9}':[10,9]},"
                        + "'guests':{'9':{'@id':1,'age':9},'10':{'@id':2,'age':10}},'notes':[10,9]}");
    }

    @Test
    void aRestoredStateHasTheSameForm() {
        Codec<UserTypes.Sample> codec = JacksonCodec.of(UserTypes.Sample.class);
        for (int seed = 0; seed < 20; seed++) {
            UserTypes.Sample state = new UserTypes(seed, seed).next(UserTypes.Sample.class);

            // Level 7 refuses the generator's linked maps with enum keys, which come back in another order.
            byte[] saved = Scopes.within(Scopes.SNAPSHOT, ValueFormat.at(6), () -> codec.encode(state));

            assertThat(form(codec, codec.decode(saved))).isEqualTo(form(codec, state));
        }
    }

    @Test
    void aSetOfObjectsWithIdsHasNoForm() {
        Codec<Set<Guest>> codec = JacksonCodec.of(new TypeReference<>() {});

        assertThat(codec.canonicalForm(Set.copyOf(hall(1, 2).guests().values())))
                .isEmpty();
    }

    @Test
    void aTypedStateMachineCapturesIt() throws IOException {
        StateMachine machine = JacksonCodec.protocol(Long.class, Long.class, Long.class, Long.class)
                .stateMachine(new Seat(7), JacksonCodec.of(Seat.class), (seat, command) -> 0L, (seat, query) -> 0L);
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();

        machine.captureContents().orElseThrow().writeTo(part -> bytes);

        assertThat(bytes.toString(UTF_8)).isEqualTo("{\"row\":7}");
    }

    private static Hall hall(Integer... numbers) {
        Set<Integer> all = new LinkedHashSet<>(List.of(numbers));
        Hall hall = new Hall(new LinkedHashMap<>(), new LinkedHashMap<>(), all);
        for (int number : numbers) {
            Guest guest = new Guest();
            guest.age = number;
            hall.seats().put(new Seat(number), all);
            hall.guests().put(number, guest);
        }
        return hall;
    }

    private static <T> String form(Codec<T> codec, T value) {
        return new String(codec.canonicalForm(value).orElseThrow(), UTF_8);
    }
}
