// SPDX-License-Identifier: BSD-2-Clause
// Lower bounds of the score with a new instance, as a sum of one number for its primary's class and
// one for its secondary's. Each deviation is replaced by a chord (docs/internals/screens.md,
// section 2).
#pragma once

#include <vector>

#include "ganeti/score/running.hpp"

namespace ballast::ganeti::alloc {

using ClassId = std::size_t;

/// What the instance does to the classes that it fits on, in one role. The table is stored by
/// column, so that the bounds of all classes are computed with vector instructions.
class ChangeTable {
 public:
  struct Column {
    std::vector<double> change;  ///< by row: after - before; empty if no class changes the column
    std::vector<double> change_of_square;
    // These limits also cover classes that were erased since the last reset.
    double most_lost = 0;
    double most_gained = 0;
    double largest = 0;  ///< magnitude of a new value
  };

  /// Empties the table. Class ids are below `most_classes`.
  void reset(std::size_t columns, std::size_t most_classes);
  /// Precondition: the class is not in the table.
  void insert(ClassId id, const ColumnValues& before, const ColumnValues& after);
  /// Does nothing if the class is not in the table.
  void erase(ClassId id);

  /// By row, in no particular order.
  [[nodiscard]] const std::vector<ClassId>& classes() const { return classes_; }
  [[nodiscard]] const std::vector<Column>& columns() const { return columns_; }

 private:
  std::vector<Column> columns_;
  std::vector<ClassId> classes_;
  std::vector<std::size_t> row_of_;  ///< by class; stale for a class that is not in the table
};

struct BoundedClass {
  ClassId id;
  double bound = 0;
};

struct ClassBounds {
  std::vector<BoundedClass> primaries;
  std::vector<BoundedClass> secondaries;
};

/// Neither the running nor the exact score of a placement is below the sum of its classes' bounds.
/// `secondaries` is null for an instance on one node. If some value is not finite, the bounds of
/// the primaries are minus infinity.
ClassBounds bound_classes(const Running& running, const ChangeTable& primaries,
                          const ChangeTable* secondaries);

}  // namespace ballast::ganeti::alloc
