;; The loop of loops.ts in WebAssembly. The query is at address 0. $place to $placesEnd is an array of vector indexes
;; within the page, and each index is overwritten with the result for that vector.
(module
  (import "loops" "memory" (memory 1))

  (func (export "dotProducts") (param $page i32) (param $width i32) (param $place i32) (param $placesEnd i32)
    (local $at i32) (local $end i32) (local $query i32) (local $sum v128)
    (loop $vectors
      (local.set $at (i32.add (local.get $page) (i32.mul (i32.load (local.get $place)) (local.get $width))))
      (local.set $end (i32.add (local.get $at) (local.get $width)))
      (local.set $query (i32.const 0))
      (local.set $sum (v128.const i32x4 0 0 0 0))
      (loop $bytes
        (local.get $sum)
        (i32x4.add (i32x4.dot_i16x8_s (v128.load8x8_s offset=0 (local.get $at)) (v128.load offset=0 (local.get $query))))
        (i32x4.add (i32x4.dot_i16x8_s (v128.load8x8_s offset=8 (local.get $at)) (v128.load offset=16 (local.get $query))))
        (i32x4.add (i32x4.dot_i16x8_s (v128.load8x8_s offset=16 (local.get $at)) (v128.load offset=32 (local.get $query))))
        (i32x4.add (i32x4.dot_i16x8_s (v128.load8x8_s offset=24 (local.get $at)) (v128.load offset=48 (local.get $query))))
        (local.set $sum)
        (local.set $query (i32.add (local.get $query) (i32.const 64)))
        (local.set $at (i32.add (local.get $at) (i32.const 32)))
        (br_if $bytes (i32.lt_u (local.get $at) (local.get $end))))
      (i32.store (local.get $place)
        (i32.add
          (i32.add (i32x4.extract_lane 0 (local.get $sum)) (i32x4.extract_lane 1 (local.get $sum)))
          (i32.add (i32x4.extract_lane 2 (local.get $sum)) (i32x4.extract_lane 3 (local.get $sum)))))
      (local.set $place (i32.add (local.get $place) (i32.const 4)))
      (br_if $vectors (i32.lt_u (local.get $place) (local.get $placesEnd))))))
