package io.balsa.raft.internal.shared.version;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatNoException;

import io.balsa.raft.internal.shared.version.LibraryVersions.Library;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@DisplayName("LibraryVersionsTest: The check of the libraries' versions")
final class LibraryVersionsTest {

    private static final Library CORE = LibraryVersions.LIBRARIES.get(0);
    private static final Library STORAGE = LibraryVersions.LIBRARIES.get(1);

    @TempDir
    private Path directory;

    @Test
    @DisplayName("refuses a mix, and names each jar, each version and the remedy")
    void refusesAMix() throws IOException {
        Path core = jar("core.jar", Map.of(CORE, "0.10.0"));
        Path storage = jar("storage.jar", Map.of(STORAGE, "0.1.0-SNAPSHOT"));

        assertThatIllegalStateException()
                .isThrownBy(() -> check(core, storage))
                .withMessageContainingAll(
                        "The Balsa libraries have different versions",
                        "raft-core 0.10.0 (jar:" + core.toUri().toURL() + ")",
                        "raft-storage-file 0.1.0-SNAPSHOT (jar:"
                                + storage.toUri().toURL() + ")",
                        "io.balsa:raft-bom");
    }

    @Test
    @DisplayName("refuses a mix inside a merged jar")
    void refusesAMergedMix() throws IOException {
        Path merged = jar("an application.jar", Map.of(CORE, "1.0.0", STORAGE, "1.1.0"));

        assertThatIllegalStateException().isThrownBy(() -> check(merged));
    }

    @Test
    @DisplayName("accepts a whole build that shadows another")
    void acceptsAShadowedBuild() throws IOException {
        Path core = jar("core.jar", Map.of(CORE, "1.0.0"));
        Path storage = jar("storage.jar", Map.of(STORAGE, "1.0.0"));
        Path shadowed = jar("shadowed.jar", Map.of(CORE, "1.1.0", STORAGE, "1.1.0"));

        assertThatNoException().isThrownBy(() -> check(core, storage, shadowed));
    }

    @Test
    @DisplayName("accepts a class directory, even ahead of a jar of another version")
    void acceptsAClassDirectory() throws IOException {
        Path classes = directory.resolve("classes");
        Files.createDirectories(classes.resolve(CORE.classFile()).getParent());
        Files.createFile(classes.resolve(CORE.classFile()));
        Path core = jar("core.jar", Map.of(CORE, "1.0.0"));
        Path storage = jar("storage.jar", Map.of(STORAGE, "1.1.0"));

        assertThatNoException().isThrownBy(() -> check(classes, core, storage));
    }

    @Test
    @DisplayName("knows a class of raft-cli and of each library in the BOM")
    void knowsEveryLibrary() throws IOException {
        List<String> published = new ArrayList<>(List.of("raft-cli"));
        Pattern.compile("<artifactId>(raft-(?!bom)[^<]+)")
                .matcher(Files.readString(Path.of("../integrations/raft-bom/pom.xml")))
                .results()
                .forEach(match -> published.add(match.group(1)));

        assertThat(LibraryVersions.LIBRARIES)
                .allMatch(
                        library -> hasSource(Path.of(".."), library) || hasSource(Path.of("../integrations"), library))
                .extracting(Library::artifact)
                .containsExactlyInAnyOrderElementsOf(published);
    }

    private static boolean hasSource(Path parent, Library library) {
        String source = library.classFile().replace(".class", ".java");
        return Files.exists(parent.resolve(library.artifact() + "/src/main/java/" + source));
    }

    private Path jar(String name, Map<Library, String> versions) throws IOException {
        Path jar = directory.resolve(name);
        try (ZipOutputStream out = new ZipOutputStream(Files.newOutputStream(jar))) {
            for (Map.Entry<Library, String> entry : versions.entrySet()) {
                Library library = entry.getKey();
                out.putNextEntry(new ZipEntry(library.classFile()));
                out.putNextEntry(new ZipEntry("META-INF/maven/io.balsa/" + library.artifact() + "/pom.properties"));
                out.write(("version=" + entry.getValue()).getBytes(UTF_8));
            }
        }
        return jar;
    }

    private static void check(Path... classPath) throws IOException {
        URL[] urls = new URL[classPath.length];
        for (int i = 0; i < urls.length; i++) {
            urls[i] = classPath[i].toUri().toURL();
        }
        try (URLClassLoader loader = new URLClassLoader(urls, ClassLoader.getPlatformClassLoader())) {
            LibraryVersions.requireSameIn(loader);
        }
    }
}
