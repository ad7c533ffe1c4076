package io.balsa.raft.examples.kvstore.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.URI;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class QueryTest {

    @Test
    void refusesAParameterWithoutAName() {
        Query query = Query.of(URI.create("/flush?="));

        assertThatThrownBy(() -> query.allowOnly(List.of())).hasMessageContaining("unknown parameter ''");
    }

    @Test
    void acceptsRepeatedNamesAndDecodesNothingUnlikeTheRouter() {
        Query query = Query.of(URI.create("/kv?a=1&a=2&&%62=x+%20&c"));

        assertThat(query.parameters()).isEqualTo(Map.of("a", "2", "%62", "x+%20", "c", ""));
    }
}
