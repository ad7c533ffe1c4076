package io.balsa.raft.cli.host;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@DisplayName("GroupIdsTest: A list of group ranges")
class GroupIdsTest {

    @Test
    void givesEachIdOnceInAscendingOrder() {
        assertThat(GroupIds.parse("2147483647,7,2-4,0-3,1,2147483647"))
                .containsExactly(0, 1, 2, 3, 4, 7, Integer.MAX_VALUE);
    }

    @Test
    void countsARepeatedIdOnceTowardsTheLimit() {
        assertThat(GroupIds.parse("0-999999,5").count()).isEqualTo(GroupIds.MAX_GROUPS);
    }

    @ParameterizedTest
    @ValueSource(strings = {"0-1000000", "1-1000000,0", "0-2147483647"})
    void isRefusedAboveTheLimit(String text) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> GroupIds.parse(text))
                .withMessageContaining("at most");
    }
}
