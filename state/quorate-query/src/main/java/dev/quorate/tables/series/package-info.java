/// Measurements over time: [dev.quorate.tables.series.TimeSeries] and its
/// [dev.quorate.tables.series.Retention].
@NullMarked
package dev.quorate.tables.series;

import org.jspecify.annotations.NullMarked;
