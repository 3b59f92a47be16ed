package dev.quorate.bench;

import java.io.IOException;
import java.time.Duration;
import java.util.function.IntConsumer;

/// One way to send requests to a running system, such as one of its ports.
interface LoadTarget {
    /// Its name in the results.
    String system();

    boolean supports(Load load);

    /// Writes every key of the data set once.
    ///
    /// @param progress is given the number of written keys now and then
    Sample fill(UsageMeter meter, IntConsumer progress) throws IOException;

    /// Applies a load, first without and then with measurement.
    ///
    /// @param meter is begun and ended with the measurement
    Sample run(Load load, Duration settle, Duration measured, UsageMeter meter) throws IOException;
}
