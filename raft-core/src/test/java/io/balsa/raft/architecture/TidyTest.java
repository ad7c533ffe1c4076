package io.balsa.raft.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.source.tree.AnnotationTree;
import com.sun.source.tree.ClassTree;
import com.sun.source.tree.ExportsTree;
import com.sun.source.tree.MethodTree;
import com.sun.source.tree.ModifiersTree;
import com.sun.source.tree.ModuleTree;
import com.sun.source.tree.Tree;
import com.sun.source.tree.VariableTree;
import com.sun.source.util.TreePath;
import com.sun.source.util.TreePathScanner;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.lang.model.element.Modifier;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The house rules that neither the compiler nor the formatter knows, over the sources of all modules. The limits stand
 * where we want the code to be, not where the worst of it is.
 */
@DisplayName("TidyTest: The sources")
@Tag("long")
final class TidyTest {

    private static final int MAX_LINES_OF_A_METHOD = 50;
    private static final int MAX_COMPONENTS_OF_A_RECORD = 10;

    /** The modules that are not libraries. Programs may print and wait. */
    private static final Set<String> NOT_LIBRARY = Set.of(
            "integrations/raft-bom",
            "integrations/raft-jackson-constraint",
            "raft-cli",
            "raft-examples",
            "raft-examples/ledger-example",
            "verification/compatibility",
            "verification/concurrency",
            "verification/databases",
            "verification/drills",
            "verification/fixtures",
            "verification/fuzzing",
            "verification/node-fixtures",
            "verification/simulations",
            "benchmarks",
            "benchmarks/peers");

    private static final List<String> LIBRARY = SourceFile.modules().stream()
            .filter(module -> !NOT_LIBRARY.contains(module))
            .toList();

    /** One that is no longer needed fails its rule, so this list only gets shorter. */
    private static final List<Exemption> EXEMPTIONS = List.of(
            new Exemption("printing", "event/StreamLines.java", "a log of events that users want on their console"));

    private static final List<SourceFile> MAIN = SourceFile.ofAllModules("src/main/java");
    private static final List<SourceFile> TESTS = SourceFile.ofAllModules("src/test/java");

    /** Lets one file break one rule, for a reason that convinces a reader. */
    private record Exemption(String rule, String file, String reason) {}

    @Test
    @DisplayName("have at most 50 lines per method")
    void methodsAreShort() {
        holdForMethods("method length", (file, path) -> {
            Tree method = path.getLeaf();
            long lines = file.lastLineOf(method) - file.firstLineOf(method) + 1;
            return lines > MAX_LINES_OF_A_METHOD ? "has " + lines + " lines" : "";
        });
    }

    @Test
    @DisplayName("have at most 10 components per record")
    void recordsAreSmall() {
        holdForClasses("components", MAIN, (file, type) -> {
            long components = componentsOf(type);
            boolean tooMany = type.getKind() == Tree.Kind.RECORD && components > MAX_COMPONENTS_OF_A_RECORD;
            return tooMany ? "has " + components + " components" : "";
        });
    }

    @Test
    @DisplayName("contain no to-do markers or author tags")
    void nothingIsLeftToDo() {
        Pattern open = Pattern.compile("\\b(TO[D]O|FIX[M]E|X[X]X)\\b|@[a]uthor\\b");
        holdForText(
                "open end",
                everything(),
                containsAny("ODO", "FIX", "XX", "author").and(open.asPredicate()));
    }

    @Test
    @DisplayName("contain no machine-specific paths")
    void noPathsOfAMachine() {
        Pattern folder = Pattern.compile("(?<![\\w.:])/(home|root|tmp|work|Users|usr)/|\\b[A-Z]:\\\\");
        holdForText("machine path", everything(), containsAny("/", "\\").and(folder.asPredicate()));
    }

    @Test
    @DisplayName("of a library neither print to the console nor call System.exit")
    void librariesDoNotPrint() {
        Pattern printing = Pattern.compile("\\bSystem\\.(out|err|exit)\\b");
        holdForCode("printing", library(), "System.", printing);
    }

    @Test
    @DisplayName("never call printStackTrace")
    void stackTracesAreNotPrinted() {
        holdForCode("stack trace", MAIN, "printStackTrace", Pattern.compile("\\.printStackTrace\\("));
    }

    @Test
    @DisplayName("name the locale when they format a value or change its case")
    void nothingUsesTheDefaultLocale() {
        Pattern implicit = Pattern.compile(
                "(String\\.format|\\.printf)\\((?!\\s*Locale\\.)|\\.formatted\\(|\\.to(Low|Upp)erCase\\(\\)|String::to(Low|Upp)erCase");
        hold(
                "default locale",
                MAIN,
                (file, offences) -> implicit.matcher(String.join("\n", file.lines()))
                        .results()
                        .forEach(call -> offences.add(file.path() + " " + call.group())));
    }

    @Test
    @DisplayName("of libraries and tests never sleep")
    void nothingSleeps() {
        List<SourceFile> files =
                Stream.concat(library().stream(), TESTS.stream()).toList();
        holdForCode(
                "sleeping",
                files,
                "sleep",
                Pattern.compile("\\b(Thread|TimeUnit(\\.[A-Z]+)?|[A-Z]+SECONDS)\\.sleep\\("));
    }

    @Test
    @DisplayName("have no disabled test")
    void everyTestRuns() {
        holdForCode("switched off", TESTS, "Disabled", Pattern.compile("@[D]isabled\\b"));
    }

    /** Surefire prints a class's display name in place of the name that {@code -Dtest} accepts. */
    @Test
    @DisplayName("start the display name of a test class with the name of its file")
    void testClassesShowTheirNames() {
        holdForClasses("display name", TESTS, (file, type) -> {
            String prefix = Path.of(file.path()).getFileName().toString().replace(".java", ": ");
            boolean hidesName = type.getModifiers().getAnnotations().stream()
                    .map(AnnotationTree::toString)
                    .anyMatch(
                            annotation -> annotation.startsWith("@DisplayName(") && !annotation.contains('"' + prefix));
            boolean isTopLevel = file.unit().getTypeDecls().contains(type);
            return isTopLevel && hidesName ? "needs a display name that starts with '" + prefix + "'" : "";
        });
    }

    /** Surefire prints a display name on a line of its own, where a comma looks like text that was cut off. */
    @Test
    @DisplayName("end no display name of a test class with a comma")
    void displayNamesAreComplete() {
        holdForClasses("display name's end", TESTS, (file, type) -> {
            boolean endsInComma = type.getModifiers().getAnnotations().stream()
                    .map(AnnotationTree::toString)
                    .anyMatch(annotation -> annotation.startsWith("@DisplayName(") && annotation.endsWith(",\")"));
            return endsInComma ? "has a display name that ends in a comma" : "";
        });
    }

    @Test
    @DisplayName("explain each public type, and each public member of an exported package")
    void everythingPublicIsExplained() {
        Set<String> exported = exportedPackages();
        hold(
                "javadoc",
                MAIN,
                (file, offences) -> new TreePathScanner<Void, Void>() {
                    @Override
                    public Void visitClass(ClassTree type, Void none) {
                        ask(type.getSimpleName().toString());
                        return super.visitClass(type, null);
                    }

                    @Override
                    public Void visitMethod(MethodTree method, Void none) {
                        boolean canonical = isCanonical(
                                method, getCurrentPath().getParentPath().getLeaf());
                        if (exported.contains(file.packageName()) && !isOverride(method) && !canonical) {
                            ask(method.getName() + "()");
                        }
                        return null; // declarations inside a method are not API
                    }

                    @Override
                    public Void visitVariable(VariableTree field, Void none) {
                        if (exported.contains(file.packageName())) {
                            ask(field.getName().toString());
                        }
                        return null;
                    }

                    private void ask(String name) {
                        if (isVisible(getCurrentPath()) && !file.hasComment(getCurrentPath())) {
                            offences.add(at(file, getCurrentPath().getLeaf()) + " " + name + " has no javadoc");
                        }
                    }
                }.scan(file.unit(), null));
    }

    @Test
    @DisplayName("of a library are checked by every guard")
    void noGuardIsSwitchedOff() {
        assertThat(LIBRARY).noneMatch(module -> SourceFile.pomOf(module).contains("skip>true<"));
    }

    @Test
    @DisplayName("of a library are in the BOM, which the packaging and compatibility checks read")
    void librariesAreInTheBom() {
        String bom = SourceFile.pomOf("integrations/raft-bom");

        assertThat(LIBRARY)
                .allMatch(
                        module -> bom.contains("<artifactId>" + Path.of(module).getFileName() + "<"));
    }

    private static void holdForMethods(String rule, BiFunction<SourceFile, TreePath, String> check) {
        hold(
                rule,
                MAIN,
                (file, offences) -> new TreePathScanner<Void, Void>() {
                    @Override
                    public Void visitMethod(MethodTree method, Void none) {
                        String offence = check.apply(file, getCurrentPath());
                        if (!offence.isEmpty()) {
                            offences.add(at(file, method) + " " + method.getName() + "() " + offence);
                        }
                        return super.visitMethod(method, null);
                    }
                }.scan(file.unit(), null));
    }

    private static void holdForClasses(
            String rule, List<SourceFile> files, BiFunction<SourceFile, ClassTree, String> check) {
        hold(
                rule,
                files,
                (file, offences) -> new TreePathScanner<Void, Void>() {
                    @Override
                    public Void visitClass(ClassTree type, Void none) {
                        String offence = check.apply(file, type);
                        if (!offence.isEmpty()) {
                            offences.add(at(file, type) + " " + type.getSimpleName() + " " + offence);
                        }
                        return super.visitClass(type, null);
                    }
                }.scan(file.unit(), null));
    }

    /** Spares most lines a regular expression, which is far slower. */
    private static Predicate<String> containsAny(String... fragments) {
        return Stream.of(fragments)
                .<Predicate<String>>map(fragment -> line -> line.contains(fragment))
                .reduce(Predicate::or)
                .orElseThrow();
    }

    /** Searches only the lines with {@code fragment}, which every match of {@code banned} must contain. */
    private static void holdForCode(String rule, List<SourceFile> files, String fragment, Pattern banned) {
        Pattern comment = Pattern.compile("^\\s*(\\*|/\\*|//).*|\\s//.*");
        holdForText(
                rule,
                files,
                line -> line.contains(fragment)
                        && banned.matcher(comment.matcher(line).replaceAll("")).find());
    }

    private static void holdForText(String rule, List<SourceFile> files, Predicate<String> isBanned) {
        hold(rule, files, (file, offences) -> {
            for (int i = 0; i < file.lines().size(); i++) {
                if (isBanned.test(file.lines().get(i))) {
                    offences.add(file.path() + ":" + (i + 1) + " "
                            + file.lines().get(i).strip());
                }
            }
        });
    }

    private static void hold(String rule, List<SourceFile> files, BiConsumer<SourceFile, List<String>> check) {
        List<String> offences = new ArrayList<>();
        List<Exemption> unused = new ArrayList<>(EXEMPTIONS);
        unused.removeIf(exemption -> !exemption.rule().equals(rule));
        for (SourceFile file : files) {
            List<String> found = new ArrayList<>();
            check.accept(file, found);
            boolean isExempt =
                    !found.isEmpty() && unused.removeIf(exempt -> file.path().endsWith(exempt.file()));
            if (!isExempt) {
                offences.addAll(found);
            }
        }
        assertThat(offences).as("rule: %s", rule).isEmpty();
        assertThat(unused)
                .as("exemptions from the rule \"%s\" that nothing needs", rule)
                .isEmpty();
    }

    private static List<SourceFile> library() {
        return MAIN.stream().filter(file -> LIBRARY.contains(file.module())).toList();
    }

    private static List<SourceFile> everything() {
        return Stream.concat(MAIN.stream(), TESTS.stream()).toList();
    }

    private static Set<String> exportedPackages() {
        Set<String> exported = new TreeSet<>();
        MAIN.forEach(file -> exported.addAll(exportedPackages(file)));
        // A library without a module-info exports all its packages.
        List<String> automatic = new ArrayList<>(LIBRARY);
        MAIN.stream().filter(file -> file.unit().getModule() != null).forEach(file -> automatic.remove(file.module()));
        MAIN.stream()
                .filter(file -> automatic.contains(file.module()))
                .forEach(file -> exported.add(file.packageName()));
        return exported;
    }

    /** The unqualified exports of {@code file}, if it is a module-info. */
    private static Set<String> exportedPackages(SourceFile file) {
        Set<String> exported = new TreeSet<>();
        ModuleTree module = file.unit().getModule();
        if (module != null) {
            for (var directive : module.getDirectives()) {
                if (directive instanceof ExportsTree exports && exports.getModuleNames() == null) {
                    exported.add(exports.getPackageName().toString());
                }
            }
        }
        return exported;
    }

    /** Whether a user can see it: it and all around it are public or protected, said or implied. */
    private static boolean isVisible(TreePath member) {
        for (TreePath path = member; path.getParentPath() != null; path = path.getParentPath()) {
            Tree around = path.getParentPath().getLeaf();
            boolean implied = around.getKind() == Tree.Kind.INTERFACE || around.getKind() == Tree.Kind.ANNOTATION_TYPE;
            Set<Modifier> flags = modifiersOf(path.getLeaf()).getFlags();
            boolean isPublic = flags.contains(Modifier.PUBLIC) || flags.contains(Modifier.PROTECTED);
            if (!isPublic && (!implied || flags.contains(Modifier.PRIVATE))) {
                return false;
            }
        }
        return true;
    }

    private static ModifiersTree modifiersOf(Tree tree) {
        if (tree instanceof ClassTree type) {
            return type.getModifiers();
        }
        return tree instanceof MethodTree method ? method.getModifiers() : ((VariableTree) tree).getModifiers();
    }

    private static boolean isConstructor(MethodTree method) {
        return method.getName().contentEquals("<init>");
    }

    /** The components, and what is said about them, are explained on the record itself. */
    private static boolean isCanonical(MethodTree method, Tree type) {
        return isConstructor(method)
                && type.getKind() == Tree.Kind.RECORD
                && method.getParameters().size() == componentsOf((ClassTree) type);
    }

    /** A record has no other fields than its components and static ones. */
    private static long componentsOf(ClassTree type) {
        return type.getMembers().stream()
                .filter(VariableTree.class::isInstance)
                .map(VariableTree.class::cast)
                .filter(field -> !field.getModifiers().getFlags().contains(Modifier.STATIC))
                .count();
    }

    private static boolean isOverride(MethodTree method) {
        for (AnnotationTree annotation : method.getModifiers().getAnnotations()) {
            if (annotation.getAnnotationType().toString().equals("Override")) {
                return true;
            }
        }
        return false;
    }

    private static String at(SourceFile file, Tree tree) {
        return file.path() + ":" + file.firstLineOf(tree);
    }
}
