package io.balsa.raft.testkit.mutants;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@DisplayName("PatchTest: A mutant's patch")
class PatchTest {

    private static final Patch PATCH = Patch.of("""
            --- a/raft-core/src/main/java/io/balsa/old/Gate.java
            +++ b/raft-core/src/main/java/io/balsa/old/Gate.java
            @@ -1,2 +1,3 @@
             import java.util.List;
            +import io.balsa.old.Limit;
            @@ -9,7 +10,7 @@
                  * The end of a comment.
                  */
                 boolean admits(int n) {
                     count();
            -        return n > 0; // why
            +        return n >= io.balsa.old.Limit.LOW;
                 }
            """.lines().toList());

    @TempDir
    private Path root;

    @Test
    @DisplayName("still applies after imports, layout and distant context have changed, and classes have moved")
    void toleratesRefactoring() throws IOException {
        write("elsewhere", "Limit", "");
        write("old", "Gate", "int unrelated;");
        write("moved", "Gate", "boolean a(int n) { return n > 0; } boolean b(long n) { count(); return n\n>/**/0; }");

        assertThat(PATCH.applyTo(new Sources(root)).values())
                .singleElement()
                .asString()
                .contains("import io.balsa.elsewhere.*;", "a(int n) { return n > 0; }", "return n >= Limit.LOW;");
    }

    @ParameterizedTest
    @CsvSource({
        "boolean admits(int n) { count(); return n > 1; }, 0 places",
        "boolean other() { return n > 0; }, 0 places",
        "String text = \"{ count(); return n > 0; }\";, 0 places",
        "boolean a() { count(); return n > 0; } boolean b() { count(); return n > 0; }, 2 places"
    })
    @DisplayName("is refused if its code is missing or matches in several places")
    void refusesToGuess(String body, String message) throws IOException {
        write("old", "Gate", body);

        assertThatThrownBy(() -> PATCH.applyTo(new Sources(root))).hasMessageContaining(message);
    }

    @Test
    @DisplayName("is refused if it changes only a comment")
    void refusesACommentOnlyChange() {
        assertThatThrownBy(() -> Patch.of(List.of("+++ b/Gate.java", "@@", "-// one", "+// two")))
                .hasMessageContaining("changes no code");
    }

    @Tag("long")
    @Test
    @DisplayName("yields the same code after every comment is reworded, every line rewrapped and every class moved")
    void everyMutantToleratesRefactoring() throws IOException {
        Sources original = new Sources(MutantRunner.ROOT);
        Map<Patch, Map<Sources.Source, String>> expected = new LinkedHashMap<>();
        for (Mutant mutant : Mutant.allIn(MutantRunner.PATCHES)) {
            expected.put(mutant.patch(), mutant.patch().applyTo(original));
        }
        for (Sources.Source source : expected.values().stream()
                .flatMap(files -> files.keySet().stream())
                .distinct()
                .toList()) {
            String moved = source.packageName() + ".moved";
            String text = Files.readString(source.file())
                    .replace("package " + source.packageName(), "package " + moved)
                    .replaceAll("(?s)/\\*\\*.*?\\*/", "/** Reworded. */")
                    .replaceAll(" // .*", " /* reworded */")
                    .replaceAll("\\R\\s*", " ");
            Files.writeString(directory(moved).resolve(source.file().getFileName()), text);
        }
        Sources refactored = new Sources(root);

        for (var each : expected.entrySet()) {
            assertThat(code(each.getKey().applyTo(refactored))).isEqualTo(code(each.getValue()));
        }
    }

    private static List<String> code(Map<Sources.Source, String> files) {
        return files.values().stream()
                .flatMap(text -> Token.allIn(text.replaceAll("(package|import) [\\w.*]+;", "")).stream())
                .map(Token::text)
                .toList();
    }

    private void write(String packageName, String name, String body) throws IOException {
        Files.writeString(
                directory("io.balsa." + packageName).resolve(name + ".java"),
                "package io.balsa.%s; class %s { %s }".formatted(packageName, name, body));
    }

    private Path directory(String packageName) throws IOException {
        Files.createDirectories(root.resolve("raft-storage-file/src/main/java"));
        Files.createDirectories(root.resolve("raft-remote/src/main/java"));
        Files.createDirectories(root.resolve("integrations/raft-coordination/src/main/java"));
        return Files.createDirectories(root.resolve("raft-core/src/main/java/" + packageName.replace('.', '/')));
    }
}
