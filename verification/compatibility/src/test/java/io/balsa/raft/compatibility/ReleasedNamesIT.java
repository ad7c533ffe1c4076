package io.balsa.raft.compatibility;

import static io.balsa.raft.compatibility.names.NameCollector.RECORDED;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.compatibility.changes.Excuses;
import io.balsa.raft.compatibility.names.NameCollector;
import io.balsa.raft.compatibility.names.NameList;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Compares this build with the recorded lists. With {@code -Dnames.record}, it first adds the latest release's names to them. */
@Tag("compatibility")
@DisplayName("ReleasedNamesIT: This build keeps the released names")
class ReleasedNamesIT {

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory;

    @TestFactory
    Stream<DynamicTest> keepsNames() throws IOException {
        if (Boolean.getBoolean("names.record")) {
            addToRecorded(collect(Build.latestRelease()));
        }

        Path current = collect(Build.CURRENT);

        return NameCollector.LISTS.stream()
                .map(list -> DynamicTest.dynamicTest(list, () -> {
                    NameList released = NameCollector.promised(list);
                    assertThat(released.isEmpty()).isFalse();
                    assertThat(released.missingFrom(NameList.read(current.resolve(list))))
                            .as("listed in %s, but gone. %s", RECORDED.resolve(list), Excuses.ADVICE)
                            .isEmpty();
                }));
    }

    private Path collect(Build build) throws IOException {
        Path lists = directory.resolve(build.name());
        try (Program collector = new Program(build, lists, NameCollector.class, List.of(lists.toString()))) {
            collector.awaitOk();
        }
        return lists;
    }

    private static void addToRecorded(Path lists) throws IOException {
        for (String list : NameCollector.LISTS) {
            NameList all = NameCollector.promised(list);
            all.addAll(NameList.read(lists.resolve(list)));
            all.write(RECORDED.resolve(list));
        }
    }
}
