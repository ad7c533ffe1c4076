package io.balsa.raft.remote.admin.json;

import io.balsa.raft.remote.http.Response;
import java.util.Map;

/** JSON responses with the status codes that the admin client relies on. */
public final class Reply {

    private Reply() {}

    /** A response with this value as its JSON body. */
    public static Response json(int status, Object value) {
        return Response.of(status, "application/json", StrictJson.write(value));
    }

    /** 504: the request may or may not take effect. */
    public static Response outcomeUnknown() {
        return json(504, Map.of("outcome", "unknown"));
    }
}
