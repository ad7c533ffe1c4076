package io.balsa.raft.benchmarks.measure;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Method;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

@DisplayName("MeteredDiskTest: The metered disk")
final class MeteredDiskTest {

    @Test
    @DisplayName("inherits no default, which would switch off a check of the real disk")
    void overridesEveryMethod() {
        assertThat(MeteredDisk.class.getMethods()).filteredOn(Method::isDefault).isEmpty();
    }
}
