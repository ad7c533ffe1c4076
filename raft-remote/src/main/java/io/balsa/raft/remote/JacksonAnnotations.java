package io.balsa.raft.remote;

import org.slf4j.LoggerFactory;

/** Detects a jackson-annotations that an application has pinned for Jackson 2 and that is too old for Jackson 3. */
final class JacksonAnnotations {

    private JacksonAnnotations() {}

    /** Only logs, because commands and queries need no JSON. */
    static void reportIfTooOld() {
        try {
            Class.forName("com.fasterxml.jackson.annotation.JsonSerializeAs");
        } catch (ClassNotFoundException _) {
            LoggerFactory.getLogger(JacksonAnnotations.class)
                    .error("The admin API and HTTP error messages will fail: Jackson 3 needs"
                            + " com.fasterxml.jackson.core:jackson-annotations 2.21 or later, but the application pins"
                            + " an older one; raise it, which Jackson 2 allows");
        }
    }
}
