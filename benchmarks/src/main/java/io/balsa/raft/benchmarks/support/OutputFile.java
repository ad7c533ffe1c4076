package io.balsa.raft.benchmarks.support;

import java.nio.file.Files;
import java.nio.file.Path;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Parses the path of a result file, and rejects an unwritable one before a long run begins. */
public final class OutputFile implements ITypeConverter<Path> {

    @Override
    public Path convert(String text) {
        Path file = Path.of(text);
        Path parent = file.toAbsolutePath().getParent();
        if (parent == null || Files.isDirectory(file)) {
            throw new TypeConversionException(file + " is a directory");
        }
        if (!Files.isDirectory(parent)) {
            throw new TypeConversionException("there is no directory " + parent);
        }
        if (!Files.isWritable(Files.exists(file) ? file : parent)) {
            throw new TypeConversionException("cannot write " + file);
        }
        return file;
    }
}
