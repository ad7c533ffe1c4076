package io.balsa.raft.compatibility.changes;

import java.io.File;
import java.io.IOException;
import java.lang.module.ModuleDescriptor;
import java.lang.module.ModuleFinder;
import java.lang.module.ModuleReader;
import java.lang.module.ModuleReference;
import java.lang.reflect.Modifier;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The libraries of one version of Balsa.
 *
 * @param classPath the jars and their dependencies
 */
public record Libraries(List<Path> jars, List<Path> classPath) {

    private static final Pattern ARTIFACT = Pattern.compile("<artifactId>([^<]+)");
    private static final Pattern BALSA_TYPE = Pattern.compile("io\\.balsa(\\.[a-z]\\w*)*\\.[A-Z][\\w$]*");

    /** The jars on the class path that the tree's {@code raft-bom} lists. */
    public static Libraries of(Path tree, String classPath) throws IOException {
        List<Path> entries =
                Stream.of(classPath.split(File.pathSeparator, -1)).map(Path::of).toList();
        List<Path> jars = ARTIFACT.matcher(Files.readString(tree.resolve("integrations/raft-bom/pom.xml")))
                .results()
                .flatMap(artifact -> entries.stream()
                        .filter(entry -> entry.getFileName().toString().matches(artifact.group(1) + "-\\d.*\\.jar")))
                .toList();
        return new Libraries(jars, entries);
    }

    /** The binary names of the classes in exported packages. A qualified export is no API, and an automatic module exports everything. */
    Set<String> exportedTypes() throws IOException {
        Set<String> types = new TreeSet<>();
        for (ModuleReference module : ModuleFinder.of(jars.toArray(Path[]::new)).findAll()) {
            try (ModuleReader reader = module.open();
                    Stream<String> files = reader.list()) {
                files.filter(file -> file.endsWith(".class") && !file.contains("-"))
                        .map(file -> file.replaceFirst("\\.class$", "").replace('/', '.'))
                        .filter(type -> exports(module.descriptor(), type.substring(0, type.lastIndexOf('.'))))
                        .forEach(types::add);
            }
        }
        return types;
    }

    /** The exported types that the docs show, and those that their signatures reach. */
    public Set<String> documentedTypes(UserDocs docs) throws IOException, ClassNotFoundException {
        List<URL> urls = new ArrayList<>();
        for (Path entry : classPath) {
            urls.add(entry.toUri().toURL());
        }
        Set<String> exported = exportedTypes();
        Set<String> documented = new TreeSet<>();
        try (URLClassLoader loader =
                new URLClassLoader(urls.toArray(URL[]::new), ClassLoader.getPlatformClassLoader())) {
            Deque<String> open = new ArrayDeque<>(
                    exported.stream().filter(type -> docs.show(shortName(type))).toList());
            while (!open.isEmpty()) {
                Class<?> type = loader.loadClass(open.remove());
                if (exported.contains(type.getName())
                        && isVisible(type.getModifiers())
                        && documented.add(type.getName())) {
                    signaturesOf(type)
                            .flatMap(signature -> BALSA_TYPE.matcher(signature).results())
                            .map(MatchResult::group)
                            .forEach(open::add);
                }
            }
        }
        return documented;
    }

    /** The name that the manual uses, such as {@code RaftNode.Builder}. */
    static String shortName(String type) {
        return type.substring(type.lastIndexOf('.') + 1).replace('$', '.');
    }

    private static boolean exports(ModuleDescriptor module, String name) {
        return module.isAutomatic()
                || module.exports().stream()
                        .anyMatch(export ->
                                !export.isQualified() && export.source().equals(name));
    }

    /** The declaration, the supertypes, the cases of a sealed type, and the members with those that it inherits. */
    private static Stream<String> signaturesOf(Class<?> type) {
        List<String> signatures = new ArrayList<>(List.of(type.toGenericString()));
        if (type.isSealed()) {
            Stream.of(type.getPermittedSubclasses()).forEach(subtype -> signatures.add(subtype.getName()));
        }
        for (Class<?> owner = type; owner != null; owner = owner.getSuperclass()) {
            signatures.add(String.valueOf(owner.getGenericSuperclass()));
            Stream.of(owner.getGenericInterfaces()).forEach(parent -> signatures.add(parent.getTypeName()));
            Stream.concat(Stream.of(owner.getDeclaredConstructors()), Stream.of(owner.getDeclaredMethods()))
                    .filter(method -> isVisible(method.getModifiers()))
                    .forEach(method -> signatures.add(method.toGenericString()));
            Stream.of(owner.getDeclaredFields())
                    .filter(field -> isVisible(field.getModifiers()))
                    .forEach(field -> signatures.add(field.toGenericString()));
        }
        return signatures.stream();
    }

    private static boolean isVisible(int modifiers) {
        return Modifier.isPublic(modifiers) || Modifier.isProtected(modifiers);
    }
}
