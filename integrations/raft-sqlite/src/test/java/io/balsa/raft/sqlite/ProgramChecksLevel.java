package io.balsa.raft.sqlite;

import io.balsa.raft.internal.shared.call.Call;
import io.balsa.raft.internal.shared.version.LibraryFeature;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/** Runs each test at the library level that introduced the checks of SQL programs. */
final class ProgramChecksLevel implements BeforeEachCallback, AfterEachCallback {

    @Override
    public void beforeEach(ExtensionContext context) {
        Call.ofCommand(LibraryFeature.SQL_PROGRAM_CHECKS.level()).enter();
    }

    @Override
    public void afterEach(ExtensionContext context) {
        Call.leave(Call.NONE);
    }
}
