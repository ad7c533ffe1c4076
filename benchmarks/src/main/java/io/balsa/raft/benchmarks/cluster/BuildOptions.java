package io.balsa.raft.benchmarks.cluster;

import io.balsa.raft.benchmarks.node.Subject;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Help;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;
import picocli.CommandLine.TypeConversionException;

/** Other builds of the library to measure in the same run. */
final class BuildOptions {

    private record Build(String name, String classPath) {}

    private static final class Converter implements ITypeConverter<Build> {

        @Override
        public Build convert(String text) throws IOException {
            String[] parts = text.split("=", 2);
            if (parts.length != 2 || !parts[0].matches("[\\w.-]+")) {
                throw new TypeConversionException("expected NAME=CLASSPATH, as in before=old/benchmarks.jar");
            }
            // The JVM ignores a wrong entry, which would compare this build with itself.
            for (String entry : parts[1].split(File.pathSeparator, -1)) {
                if (!ClassPaths.hasLibrary(Path.of(entry))) {
                    throw new TypeConversionException("'" + entry + "' is not a jar or directory of Balsa's classes");
                }
            }
            return new Build(parts[0], parts[1]);
        }
    }

    @Option(
            names = "--build",
            paramLabel = "NAME=CLASSPATH",
            converter = Converter.class,
            showDefaultValue = Help.Visibility.NEVER,
            description = "Also run each Balsa subject on another build, as SUBJECT@NAME. Repeatable.")
    private List<Build> builds = List.of();

    @Spec(Spec.Target.MIXEE)
    @SuppressWarnings("NullAway.Init") // set by picocli
    private CommandSpec spec;

    /** Each subject, followed by its other builds. */
    List<Contender> contenders(List<Subject> subjects) {
        if (builds.stream().map(Build::name).distinct().count() < builds.size()) {
            throw new ParameterException(spec.commandLine(), "each --build needs a name of its own");
        }
        if (!builds.isEmpty() && subjects.stream().noneMatch(Subject::isBalsa)) {
            throw new ParameterException(spec.commandLine(), "--build needs a subject such as balsa");
        }
        List<Contender> contenders = new ArrayList<>();
        for (Contender own : Contender.of(subjects)) {
            contenders.add(own);
            if (own.subject().isBalsa()) {
                for (Build build : builds) {
                    contenders.add(new Contender(
                            own.label() + "@" + build.name(), own.subject(), Optional.of(build.classPath())));
                }
            }
        }
        return contenders;
    }
}
