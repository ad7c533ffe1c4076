package io.balsa.raft.compatibility;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.lang.invoke.MethodType;
import java.lang.reflect.Executable;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.spi.ToolProvider;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * An application may manage an older Jackson 3 than the build's. This test resolves what the compiled classes refer to, because a source that
 * compiles with both versions can still bind to a newer overload. The POM copies the old jars.
 */
@DisplayName("OldestJacksonTest: Jackson 3.0")
class OldestJacksonTest {

    private static final Path OLD_JARS = Path.of("target", "oldest-jackson");

    /** An entry of the constant pool as javap prints it: a class, or {@code owner.name:descriptor}. Array classes are quoted, and left out. */
    private static final Pattern REFERENCE = Pattern.compile(
            "= (?:Class|Fieldref|Methodref|InterfaceMethodref) +\\S+ +// +((?:tools/jackson|io/balsa)/\\S+)");

    @AutoClose
    private URLClassLoader withOldJackson;

    @BeforeEach
    void replaceJackson() throws IOException {
        List<URL> urls = new ArrayList<>();
        for (String jar : List.of("jackson-core.jar", "jackson-databind.jar")) {
            urls.add(OLD_JARS.resolve(jar).toRealPath().toUri().toURL());
        }
        for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
            if (!entry.replace(File.separatorChar, '/').contains("/tools/jackson/")) {
                urls.add(Path.of(entry).toUri().toURL());
            }
        }
        withOldJackson = new URLClassLoader(urls.toArray(URL[]::new), ClassLoader.getPlatformClassLoader());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"integrations/raft-jackson", "integrations/raft-spring-boot-starter", "raft-remote", "raft-cli"})
    @DisplayName("has every class, method and field that a library uses")
    void hasWhatALibraryUses(String module) throws IOException {
        List<String> references = referencesBelow(Path.of("../..", module, "target", "classes"));

        assertThat(references).isNotEmpty();
        assertThat(references.stream().filter(this::isMissing)).isEmpty();
    }

    @Test
    @DisplayName("lacks a method that Jackson 3.1 added, as this check notices")
    void lacksANewerMethod() {
        assertThat(isMissing("tools/jackson/core/JsonParser.readString:(Ljava/io/Writer;)J"))
                .isTrue();
        assertThat(isMissing("tools/jackson/core/JsonParser.getString:(Ljava/io/Writer;)I"))
                .isFalse();
    }

    /** References to Balsa's classes are included, because a subclass owns the references to the members that it inherits from Jackson. */
    private static List<String> referencesBelow(Path classes) throws IOException {
        List<String> arguments = new ArrayList<>(List.of("-v"));
        try (Stream<Path> files = Files.walk(classes)) {
            for (Path file :
                    files.filter(path -> path.toString().endsWith(".class")).toList()) {
                if (Files.readString(file, ISO_8859_1).matches("(?s).*tools[/.]jackson.*")) {
                    arguments.add(file.toString());
                }
            }
        }
        StringWriter text = new StringWriter();
        PrintWriter out = new PrintWriter(text);
        int exitCode = ToolProvider.findFirst("javap").orElseThrow().run(out, out, arguments.toArray(String[]::new));
        assertThat(exitCode).as("%s", text).isZero();
        return REFERENCE
                .matcher(text.toString())
                .results()
                .map(match -> match.group(1))
                .distinct()
                .toList();
    }

    private boolean isMissing(String reference) {
        String[] ownerAndMember = reference.split("\\.", 2);
        try {
            Class<?> owner = Class.forName(ownerAndMember[0].replace('/', '.'), false, withOldJackson);
            boolean isMemberOfJackson =
                    ownerAndMember.length == 2 && hierarchy(owner).anyMatch(OldestJacksonTest::isJackson);
            return isMemberOfJackson
                    && hierarchy(owner).flatMap(OldestJacksonTest::members).noneMatch(ownerAndMember[1]::equals);
        } catch (ClassNotFoundException | NoClassDefFoundError e) {
            return true;
        }
    }

    private static boolean isJackson(Class<?> type) {
        return type.getName().startsWith("tools.jackson.");
    }

    private static Stream<Class<?>> hierarchy(Class<?> type) {
        Stream<Class<?>> parents =
                Stream.concat(Stream.ofNullable(type.getSuperclass()), Stream.of(type.getInterfaces()));
        return Stream.concat(Stream.of(type), parents.flatMap(OldestJacksonTest::hierarchy));
    }

    private static Stream<String> members(Class<?> type) {
        return Stream.of(
                        Stream.of(type.getDeclaredFields())
                                .map(field ->
                                        field.getName() + ":" + field.getType().descriptorString()),
                        Stream.of(type.getDeclaredMethods())
                                .map(method -> method.getName() + ":" + descriptor(method.getReturnType(), method)),
                        Stream.of(type.getDeclaredConstructors())
                                .map(constructor -> "\"<init>\":" + descriptor(void.class, constructor)))
                .flatMap(members -> members);
    }

    private static String descriptor(Class<?> result, Executable member) {
        return MethodType.methodType(result, member.getParameterTypes()).descriptorString();
    }
}
