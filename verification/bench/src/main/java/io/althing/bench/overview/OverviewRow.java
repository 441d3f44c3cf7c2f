package io.althing.bench.overview;

import io.althing.bench.turn.TurnFigures;

/// A pair that was measured on both sides.
///
/// @param version of the other system, with its name
record OverviewRow(ComparedPair pair, String version, TurnFigures ours, TurnFigures theirs) {
    /// Althing's rate as a multiple of the other's. It is not finite if the other has served nothing.
    double coldRatio() {
        return ours.cold().perSecond() / theirs.cold().perSecond();
    }

    double warmRatio() {
        return ours.warm().perSecond() / theirs.warm().perSecond();
    }
}
