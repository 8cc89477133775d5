//! The distance between two places.

use verbund_model::resource::{Coordinates, DistanceClass};

/// The earth's mean radius in kilometres (IUGG).
const RADIUS: f64 = 6_371.008_8;
/// Two sites are georedundant from this distance on, in kilometres (BSI, Kriterien für die
/// Standortwahl).
pub const GEOREDUNDANT: u32 = 200;
/// Below this distance, in kilometres, not even an exception makes two sites georedundant.
pub const WITH_REASON: u32 = 100;

/// Returns the distance between two places in whole kilometres, as the crow flies. Uses the
/// haversine formula on a sphere, with trigonometry that is the same on every platform.
#[must_use]
pub fn kilometres(from: Coordinates, to: Coordinates) -> u32 {
    Point::of(from).kilometres(Point::of(to))
}

/// A place on the earth, prepared to compute distances.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Point {
    /// Degrees north and east, in radians.
    latitude: f64,
    longitude: f64,
    /// The cosine of the latitude.
    cosine: f64,
}

impl Point {
    pub(crate) fn of(at: Coordinates) -> Self {
        let radians = |micro: i32| f64::from(micro) / 1_000_000.0 * core::f64::consts::PI / 180.0;
        let latitude = radians(at.latitude);
        Self { latitude, longitude: radians(at.longitude), cosine: libm::cos(latitude) }
    }

    /// See [`kilometres`].
    pub(crate) fn kilometres(self, to: Self) -> u32 {
        let half_lat = libm::sin((to.latitude - self.latitude) / 2.0);
        let half_lon = libm::sin((to.longitude - self.longitude) / 2.0);
        let haversine = half_lat * half_lat + self.cosine * to.cosine * half_lon * half_lon;
        let arc = 2.0 * libm::asin(libm::sqrt(haversine.clamp(0.0, 1.0)));
        // At most half of the earth's circumference, which fits.
        libm::round(RADIUS * arc) as u32
    }
}

/// Returns the class of a distance in kilometres.
#[must_use]
pub const fn class(kilometres: u32) -> DistanceClass {
    if kilometres >= GEOREDUNDANT {
        DistanceClass::Georedundant
    } else if kilometres >= WITH_REASON {
        DistanceClass::GeoredundantMitBegruendung
    } else {
        DistanceClass::Betriebsredundant
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const fn at(latitude: i32, longitude: i32) -> Coordinates {
        Coordinates { latitude, longitude }
    }

    #[test]
    fn distances_between_german_cities_are_correct() {
        let (berlin, hamburg, munich) =
            (at(52_520_008, 13_404_954), at(53_551_086, 9_993_682), at(48_135_124, 11_581_981));
        assert_eq!(kilometres(berlin, hamburg), 255);
        assert_eq!(kilometres(hamburg, berlin), 255);
        assert_eq!(kilometres(berlin, munich), 504);
        assert_eq!(kilometres(berlin, berlin), 0);
    }

    #[test]
    fn distances_around_the_earth_are_correct() {
        assert_eq!(kilometres(at(90_000_000, 0), at(-90_000_000, 0)), 20_015);
        assert_eq!(kilometres(at(0, 180_000_000), at(0, -180_000_000)), 0);
        assert_eq!(kilometres(at(0, -180_000_000), at(0, 0)), 20_015);
    }

    #[test]
    fn distance_classes_begin_at_their_limits() {
        assert_eq!(class(99), DistanceClass::Betriebsredundant);
        assert_eq!(class(100), DistanceClass::GeoredundantMitBegruendung);
        assert_eq!(class(199), DistanceClass::GeoredundantMitBegruendung);
        assert_eq!(class(200), DistanceClass::Georedundant);
    }
}
