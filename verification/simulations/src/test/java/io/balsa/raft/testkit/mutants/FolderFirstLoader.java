package io.balsa.raft.testkit.mutants;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.MalformedURLException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongFunction;

/**
 * Loads a second copy of the project's classes, separate from the copy that the test itself uses. Classes in the given
 * folders take precedence over the class path. All other classes come from the parent.
 */
public final class FolderFirstLoader extends URLClassLoader {

    private static final String PROJECT_PREFIX = "io.balsa.";

    /** A loader that prefers the classes in these folders. */
    public FolderFirstLoader(Path... folders) {
        super(urls(folders), FolderFirstLoader.class.getClassLoader());
    }

    private static URL[] urls(Path... folders) {
        List<URL> urls = new ArrayList<>();
        try {
            for (Path folder : folders) {
                urls.add(folder.toUri().toURL());
            }
            for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
                urls.add(Path.of(entry).toUri().toURL());
            }
        } catch (MalformedURLException e) {
            throw new IllegalArgumentException(e);
        }
        return urls.toArray(new URL[0]);
    }

    /** Creates a {@link ClusterTrial} with these classes. */
    @SuppressWarnings("unchecked") // both loaders share LongFunction, because it is a JDK class
    public LongFunction<String> trial(Class<? extends LongFunction<String>> kind) {
        try {
            return (LongFunction<String>)
                    loadClass(kind.getName()).getDeclaredConstructor().newInstance();
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(kind + " cannot be instantiated with a mutant's classes", e);
        }
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        if (!name.startsWith(PROJECT_PREFIX)) {
            return super.loadClass(name, resolve);
        }
        synchronized (getClassLoadingLock(name)) {
            Class<?> loaded = findLoadedClass(name);
            return loaded == null ? findClass(name) : loaded;
        }
    }

    @Override
    public void close() {
        try {
            super.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
