package io.balsa.raft.internal.shared.version;

import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.net.URLConnection;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The check that all Balsa libraries of an application have one version. The libraries share internal packages, so a mix
 * would otherwise fail at some later call, or apply commands differently from other nodes. Thread-safe.
 *
 * <p>A library's version is the Maven metadata in the jar from which its classes load. A shadowed copy therefore does not
 * count. Neither does a library without metadata, as in a class directory or in a merged jar that dropped the metadata.
 *
 * <p>Other versions of raft-remote call this class, so it must keep its name and package.
 */
public final class LibraryVersions {

    /** Each library with one of its classes. The classes are named as resources, so that the check loads none of them. */
    static final List<Library> LIBRARIES = List.of(
            new Library("raft-core", "io/balsa/raft/RaftNode.class"),
            new Library("raft-storage-file", "io/balsa/raft/storage/file/FileStorage.class"),
            new Library("raft-transport-http", "io/balsa/raft/transport/http/HttpTransport.class"),
            new Library("raft-testkit", "io/balsa/raft/testkit/Simulation.class"),
            new Library("raft-remote", "io/balsa/raft/remote/RaftClient.class"),
            new Library("raft-server", "io/balsa/raft/server/RaftServer.class"),
            new Library("raft-cli", "io/balsa/raft/cli/MainCommand.class"),
            new Library("raft-jackson", "io/balsa/raft/jackson/JacksonCodec.class"),
            new Library("raft-micrometer", "io/balsa/raft/micrometer/RaftMeterBinder.class"),
            new Library("raft-coordination", "io/balsa/raft/coordination/Coordinator.class"),
            new Library("raft-sqlite", "io/balsa/raft/sqlite/SqliteStateMachine.class"),
            new Library("raft-rocksdb", "io/balsa/raft/rocksdb/RocksStateMachine.class"),
            new Library("raft-spring-boot-starter", "io/balsa/raft/spring/RaftNodeAutoConfiguration.class"));

    /** Only this class's loader is remembered, because a reference to another loader would keep that loader alive. */
    private static volatile boolean ownLoaderPassed;

    record Library(String artifact, String classFile) {}

    private LibraryVersions() {}

    /**
     * Checks the libraries that the loader of {@code caller} sees.
     *
     * @throws IllegalStateException if they have more than one version
     */
    public static void requireSame(Class<?> caller) {
        ClassLoader loader = caller.getClassLoader();
        if (loader == null) {
            return; // the boot class path
        }
        if (!loader.equals(LibraryVersions.class.getClassLoader())) {
            requireSameIn(loader);
        } else if (!ownLoaderPassed) {
            requireSameIn(loader);
            ownLoaderPassed = true;
        }
    }

    static void requireSameIn(ClassLoader loader) {
        Set<String> versions = new HashSet<>();
        List<String> found = new ArrayList<>();
        for (Library library : LIBRARIES) {
            URL classFile = loader.getResource(library.classFile());
            String version = version(library, classFile, "maven/io.balsa/" + library.artifact() + "/pom.properties");
            if (version != null) {
                versions.add(version);
                String location = String.valueOf(classFile).replace("!/" + library.classFile(), "");
                found.add(library.artifact() + " " + version + " (" + location + ")");
            }
        }
        if (versions.size() > 1) {
            throw new IllegalStateException(
                    "The Balsa libraries have different versions: " + String.join(", ", found)
                            + ". They share internal packages, so give them all one version: import io.balsa:raft-bom in your build.");
        }
    }

    /** Reads a file of Balsa's own, because class directories and many merged jars have no Maven metadata. */
    static Optional<String> versionOfCore() {
        Library core = LIBRARIES.getFirst();
        URL classFile = LibraryVersions.class.getResource("/" + core.classFile());
        return Optional.ofNullable(version(core, classFile, "balsa/" + core.artifact() + "/release.properties"));
    }

    /** Reads the version from a file below {@code META-INF} of the jar or directory that holds the class file. */
    @SuppressWarnings("deprecation") // a URL made from a URI would lose the class loader's own handler
    private static @Nullable String version(Library library, @Nullable URL classFile, String file) {
        if (classFile == null) {
            return null;
        }
        // A relative URL keeps the handler of a nested jar, and is also right after a build has relocated the classes.
        String root = "../".repeat(library.classFile().split("/", -1).length - 1);
        try {
            URL metadata = new URL(classFile, root + "META-INF/" + file);
            URLConnection connection = metadata.openConnection();
            connection.setUseCaches(false); // a cached jar would stay open after the application is undeployed
            try (InputStream in = connection.getInputStream()) {
                Properties properties = new Properties();
                properties.load(in);
                return properties.getProperty("version");
            }
        } catch (IOException | RuntimeException _) {
            return null; // no metadata, or a loader whose URLs cannot address it
        }
    }
}
