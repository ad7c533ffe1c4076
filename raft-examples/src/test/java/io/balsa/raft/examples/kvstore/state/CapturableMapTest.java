package io.balsa.raft.examples.kvstore.state;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@DisplayName("CapturableMapTest: A CapturableMap")
class CapturableMapTest {

    private final CapturableMap<Integer> map = new CapturableMap<>();

    @Test
    @DisplayName("shows changes at once, but not in a view that was captured earlier")
    void viewsAreUnaffectedByChanges() {
        map.change("kept", Optional.of(1));
        map.change("changed", Optional.of(1));
        map.change("removed", Optional.of(1));
        CapturableMap.View<Integer> view = map.capture();

        map.change("changed", Optional.of(2));
        map.change("new", Optional.of(2));

        assertThat(map.change("removed", Optional.empty()).isPresent()).isTrue();
        assertThat(map.change("removed", Optional.empty()).isPresent()).isFalse();
        assertThat(map.get("kept")).contains(1);
        assertThat(map.get("changed")).contains(2);
        assertThat(map.get("new")).contains(2);
        assertThat(map.get("removed")).isEmpty();
        assertThat(view.contents())
                .containsOnly(Map.entry("kept", 1), Map.entry("changed", 1), Map.entry("removed", 1));
    }

    @Test
    @DisplayName("keeps an open view unchanged when a later view opens and closes")
    void allowsOverlappingViews() {
        CapturableMap.View<Integer> first = map.capture();

        map.change("a", Optional.of(1));
        try (CapturableMap.View<Integer> second = map.capture()) {
            assertThat(second.contents()).containsOnlyKeys("a");
        }
        map.change("b", Optional.of(2));

        assertThat(first.contents()).isEmpty();
        assertThat(map.capture().contents()).containsOnlyKeys("a", "b");
    }

    @Test
    @DisplayName("can be cleared while a view is open")
    void clearsWhileAViewIsOpen() {
        map.change("a", Optional.of(1));
        CapturableMap.View<Integer> view = map.capture();

        map.clear();
        map.change("b", Optional.of(2));

        assertThat(map.get("a")).isEmpty();
        assertThat(view.contents()).containsOnly(Map.entry("a", 1));
        assertThat(map.capture().contents()).containsOnly(Map.entry("b", 2));
    }

    @ParameterizedTest(name = "seed {0}")
    @ValueSource(longs = {1, 2, 3, 4, 5})
    @DisplayName("behaves like an ordinary map while views are opened and closed")
    void behavesLikeAMap(long seed) {
        Random random = new Random(seed);
        TreeMap<String, Integer> model = new TreeMap<>();
        Map<String, Integer> captured = Map.of();
        Optional<CapturableMap.View<Integer>> view = Optional.empty();
        for (int step = 0; step < 20_000; step++) {
            String key = "k" + random.nextInt(200);
            switch (random.nextInt(100)) {
                case 0 -> {
                    view.ifPresent(CapturableMap.View::close);
                    captured = Map.copyOf(model);
                    view = Optional.of(map.capture());
                }
                case 1 -> {
                    view.ifPresent(CapturableMap.View::close);
                    view = Optional.empty();
                }
                case 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14 ->
                    assertThat(map.change(key, Optional.empty()).isPresent()).isEqualTo(model.remove(key) != null);
                default -> {
                    map.change(key, Optional.of(step));
                    model.put(key, step);
                }
            }
            assertThat(map.get(key)).isEqualTo(Optional.ofNullable(model.get(key)));
            if (step % 89 == 0) {
                List<Map.Entry<String, Integer>> rest = new ArrayList<>();
                map.from(key).forEachRemaining(rest::add);
                assertThat(rest).containsExactlyElementsOf(model.tailMap(key).entrySet());
            }
            if (step % 97 == 0 && view.isPresent()) {
                assertThat(view.get().contents()).isEqualTo(captured);
            }
        }
        view.ifPresent(CapturableMap.View::close);
        assertThat(map.capture().contents()).isEqualTo(model);
    }
}
