package io.althing.feature.redis.state.data;

/// A place on the earth, in degrees. Redis stores it as the score of a sorted set: a geohash with
/// 26 bits for each coordinate. All members must compute the same distances, so this uses
/// [StrictMath].
public record GeoPoint(double longitude, double latitude) {
    private static final double LONGITUDE_MAX = 180;

    /// The Mercator projection ends here.
    private static final double LATITUDE_MAX = 85.05112878;

    private static final int BITS = 26;
    private static final double EARTH_RADIUS_METERS = 6372797.560856;
    private static final String BASE_32 = "0123456789bcdefghjkmnpqrstuvwxyz";

    public boolean isValid() {
        return Math.abs(longitude) <= LONGITUDE_MAX && Math.abs(latitude) <= LATITUDE_MAX;
    }

    /// Returns the centre of the cell that a score describes.
    public static GeoPoint ofScore(double score) {
        long hash = (long) score;
        return new GeoPoint(
                centre(Long.compress(hash, 0xAAAAAAAAAAAAAAAAL), LONGITUDE_MAX),
                centre(Long.compress(hash, 0x5555555555555555L), LATITUDE_MAX));
    }

    private static double centre(long cell, double max) {
        double low = -max + (double) cell / (1L << BITS) * (2 * max);
        double high = -max + (cell + 1.0) / (1L << BITS) * (2 * max);
        return Math.clamp((low + high) / 2, -max, max);
    }

    public long score() {
        return hash(LATITUDE_MAX);
    }

    private long hash(double latitudeMax) {
        return Long.expand(cell(longitude, LONGITUDE_MAX), 0xAAAAAAAAAAAAAAAAL)
                | Long.expand(cell(latitude, latitudeMax), 0x5555555555555555L);
    }

    private static long cell(double degrees, double max) {
        return (long) ((degrees + max) / (2 * max) * (1L << BITS));
    }

    /// Returns the standard geohash, whose latitudes reach the poles. Its last character is always
    /// 0.
    public String geohash() {
        long hash = hash(90);
        var text = new StringBuilder();
        for (int shift = 2 * BITS - 5; shift >= 0; shift -= 5) {
            text.append(BASE_32.charAt((int) (hash >> shift) & 31));
        }
        return text + "0";
    }

    /// Returns the distance on a sphere, by the haversine formula.
    public double metersTo(GeoPoint other) {
        double across = StrictMath.sin((radians(other.longitude) - radians(longitude)) / 2);
        if (across == 0) {
            return EARTH_RADIUS_METERS * Math.abs(radians(other.latitude) - radians(latitude));
        }
        double along = StrictMath.sin((radians(other.latitude) - radians(latitude)) / 2);
        double square = along * along
                + StrictMath.cos(radians(latitude)) * StrictMath.cos(radians(other.latitude)) * across * across;
        return 2 * EARTH_RADIUS_METERS * StrictMath.asin(StrictMath.sqrt(square));
    }

    private static double radians(double degrees) {
        return degrees * (Math.PI / 180);
    }
}
