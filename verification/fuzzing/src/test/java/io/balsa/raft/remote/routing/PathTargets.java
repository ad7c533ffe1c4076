package io.balsa.raft.remote.routing;

import io.balsa.raft.fuzzing.Target;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.List;
import java.util.stream.Stream;

/** The parser of request paths. It gets the requests that the JDK's server would pass to a context. */
public final class PathTargets {

    private PathTargets() {}

    public static Target<?> requestPath() {
        return Target.ofText(
                        "request-path", text -> pathsOf(new URI(text)).stream().findFirst())
                .throwing(URISyntaxException.class)
                .seededWith("/raft/admin/x?group=1", "/%72aft", "//x/raft/../a?b#c", "http://a:1/raft/%2F%C3%BC");
    }

    private static List<String> pathsOf(URI uri) {
        List<String> paths = Stream.of("/", "/raft", "/raft/")
                .filter(mountPoint -> !uri.isOpaque() && uri.getPath().startsWith(mountPoint))
                .map(mountPoint -> JdkExchange.pathBelow(mountPoint, uri))
                .toList();
        String slashes = uri.toString().startsWith("//") ? "//" : "/";
        paths.forEach(path -> Target.require(path.startsWith(slashes), "the path has lost a leading slash"));
        return paths;
    }
}
