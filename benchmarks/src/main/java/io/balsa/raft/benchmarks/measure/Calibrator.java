package io.balsa.raft.benchmarks.measure;

import java.io.IOException;

/** Times a fixed task, to reveal a slow machine whose kernel reports nothing. */
public interface Calibrator {

    Calibration calibrate() throws IOException;
}
