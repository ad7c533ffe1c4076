package io.balsa.raft.compatibility.changes;

import static java.util.stream.Collectors.joining;

import io.balsa.raft.fixtures.Launcher;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.parsers.ParserConfigurationException;
import org.w3c.dom.Element;
import org.w3c.dom.NodeList;
import org.xml.sax.SAXException;

/** Compares two versions with japicmp, which Maven copies to {@code target}. */
public record ApiComparison(Libraries release, Libraries current) {

    private static final Set<String> MEMBERS = Set.of("constructor", "method", "field");

    /** What would stop a user of these types from compiling or linking. The report goes to {@code directory}. */
    public Set<Difference> differencesIn(Set<String> types, Path directory)
            throws IOException, ParserConfigurationException, SAXException {
        Set<Difference> differences = new LinkedHashSet<>();
        Set<String> exported = current.exportedTypes();
        types.stream()
                .filter(type -> !exported.contains(type))
                .forEach(type -> differences.add(Difference.ofAll(nameAmong(types, type))));

        Element report = DocumentBuilderFactory.newInstance()
                .newDocumentBuilder()
                .parse(runJapicmp(types, directory).toFile())
                .getDocumentElement();
        for (Element type : below(report, "class")) {
            String name = type.getAttribute("fullyQualifiedName");
            if (types.contains(name) && exported.contains(name)) {
                below(type, "compatibilityChange").stream()
                        .filter(ApiComparison::breaks)
                        .forEach(change -> differences.add(new Difference(nameAmong(types, name), subjectOf(change))));
            }
        }
        return differences;
    }

    private Path runJapicmp(Set<String> types, Path directory) throws IOException {
        // Other packages hold shaded classes whose supertypes are missing.
        String packages = types.stream()
                .map(type -> type.substring(0, type.lastIndexOf('.')))
                .distinct()
                .collect(joining(";"));
        Path report = directory.resolve("japicmp.xml");
        Launcher.java("-cp", Files.readString(Path.of("target", "japicmp.classpath")), "japicmp.JApiCmp")
                .with("--old", join(release.jars(), ";"), "--old-classpath", join(release.jars(), File.pathSeparator))
                .with("--new", join(current.jars(), ";"), "--new-classpath", join(current.jars(), File.pathSeparator))
                .with("--include", packages, "--include-exclusively")
                .with("--only-modified", "--xml-file", report.toString())
                // japicmp loops forever if another option follows the regex.
                .with("--ignore-missing-classes-by-regex", "^(?!io\\.balsa\\.).*")
                .run(directory)
                .succeeded();
        return report;
    }

    /** Keeps the package only if another type has the same name, so that an excuse never covers both. */
    private static String nameAmong(Set<String> types, String type) {
        String name = Libraries.shortName(type);
        boolean unique =
                types.stream().map(Libraries::shortName).filter(name::equals).count() == 1;
        return unique ? name : type.replace('$', '.');
    }

    private static boolean breaks(Element change) {
        return !change.getAttribute("binaryCompatible").equals("true")
                || !change.getAttribute("sourceCompatible").equals("true");
    }

    /** The member that has changed, or the kind of change if it concerns the type itself. */
    private static String subjectOf(Element change) {
        for (Element at = change; !at.getTagName().equals("class"); at = (Element) at.getParentNode()) {
            if (MEMBERS.contains(at.getTagName())) {
                return at.getTagName().equals("constructor") ? "new" : at.getAttribute("name");
            }
        }
        return change.getAttribute("type");
    }

    private static List<Element> below(Element parent, String tag) {
        NodeList nodes = parent.getElementsByTagName(tag);
        return IntStream.range(0, nodes.getLength())
                .mapToObj(i -> (Element) nodes.item(i))
                .toList();
    }

    private static String join(List<Path> paths, String separator) {
        return paths.stream().map(Path::toString).collect(joining(separator));
    }
}
