package io.balsa.raft.architecture;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.source.tree.BinaryTree;
import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.tree.MethodInvocationTree;
import com.sun.source.tree.MethodTree;
import com.sun.source.tree.Tree;
import com.sun.source.util.JavacTask;
import com.sun.source.util.TreePath;
import com.sun.source.util.TreePathScanner;
import com.sun.source.util.Trees;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An id that is concatenated or logged prints as {@code n1}, so finding it takes the compiler's types (ADR 170). */
@Tag("long")
@DisplayName("NodeNamesTest: Messages for operators")
final class NodeNamesTest {

    private static final List<String> MODULES =
            List.of("raft-core", "raft-storage-file", "raft-transport-http", "raft-remote", "raft-cli");
    private static final Pattern PRINTS_SHORT_FORM = Pattern.compile(".*\\.cluster\\.(NodeId|Member)\\b.*");
    private static final Pattern FORMATS = Pattern.compile(".*\\.(trace|debug|info|warn|error|format|formatted)");
    private static final Pattern SERVER_BEFORE_ID = Pattern.compile("(?s).*\\b[Ss]ervers? (\"|\\{}.*|%d.*)");

    @Test
    @DisplayName("call a node 'node 1', and neither 'n1' nor 'server 1'")
    void useOneName() throws IOException {
        List<Path> sources = new ArrayList<>();
        for (String module : MODULES) {
            try (Stream<Path> files = Files.walk(SourceFile.reactorRoot().resolve(module + "/src/main/java/io"))) {
                files.filter(file -> file.toString().endsWith(".java")).forEach(sources::add);
            }
        }

        assertThat(otherNamesIn(sources)).isEmpty();
    }

    @Test
    @DisplayName("are checked by a scan that finds each other name")
    void scanFindsOtherNames(@TempDir Path directory) throws IOException {
        Path source = Files.writeString(directory.resolve("Sample.java"), """
                class Sample {
                    void say(io.balsa.raft.cluster.NodeId id, org.slf4j.Logger log) {
                        log.info("node " + id.value() + " leads");
                        log.info(id + " leads");
                        log.info("{} lead", java.util.List.of(id));
                        log.info("server " + id.value() + " leads");
                    }
                }
                """);

        assertThat(otherNamesIn(List.of(source))).containsExactly("Sample.java:4", "Sample.java:5", "Sample.java:6");
    }

    /**
     * Other modules' libraries are not on this class path, so the compiler has to go on after errors. It stops once it has the types,
     * because its flow analysis can crash on such code.
     */
    private static List<String> otherNamesIn(List<Path> sources) throws IOException {
        JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
        List<String> places = new ArrayList<>();
        try (StandardJavaFileManager files = compiler.getStandardFileManager(null, null, UTF_8)) {
            List<String> options = List.of("-proc:none", "-XDshould-stop.ifError=ATTR");
            JavacTask task = (JavacTask) compiler.getTask(
                    null, files, diagnostic -> {}, options, null, files.getJavaFileObjectsFromPaths(sources));
            Iterable<? extends CompilationUnitTree> units = task.parse();
            task.analyze();
            units.forEach(unit -> new Scan(Trees.instance(task), places).scan(unit, null));
        }
        return places;
    }

    private static final class Scan extends TreePathScanner<@Nullable Void, @Nullable Void> {

        private final Trees trees;
        private final List<String> places;

        Scan(Trees trees, List<String> places) {
            this.trees = trees;
            this.places = places;
        }

        @Override
        public @Nullable Void visitMethod(MethodTree method, @Nullable Void unused) {
            return method.getName().contentEquals("toString") ? null : super.visitMethod(method, null);
        }

        @Override
        public @Nullable Void visitBinary(BinaryTree binary, @Nullable Void unused) {
            if (binary.getKind() == Tree.Kind.PLUS) {
                check(binary.getLeftOperand());
                check(binary.getRightOperand());
            }
            return super.visitBinary(binary, null);
        }

        @Override
        public @Nullable Void visitMethodInvocation(MethodInvocationTree call, @Nullable Void unused) {
            if (FORMATS.matcher(call.getMethodSelect().toString()).matches()) {
                call.getArguments().forEach(this::check);
            }
            return super.visitMethodInvocation(call, null);
        }

        private void check(Tree printed) {
            String type = String.valueOf(trees.getTypeMirror(new TreePath(getCurrentPath(), printed)));
            boolean saysServer = printed.getKind() == Tree.Kind.STRING_LITERAL
                    && SERVER_BEFORE_ID.matcher(printed.toString()).matches();
            if (saysServer || PRINTS_SHORT_FORM.matcher(type).matches()) {
                CompilationUnitTree unit = getCurrentPath().getCompilationUnit();
                long position = trees.getSourcePositions().getStartPosition(unit, printed);
                places.add(Path.of(unit.getSourceFile().toUri()).getFileName() + ":"
                        + unit.getLineMap().getLineNumber(position));
            }
        }
    }
}
